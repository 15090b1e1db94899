/**
 * Real clusters for the tests of programs that use Quorate. This package must not depend on the
 * server's classes. It runs the server program {@code kvd}, or nodes of {@code quorate-embedded}.
 *
 * <p>Start reading at {@link io.quorate.testkit.QuorateCluster}.
 */
package io.quorate.testkit;
