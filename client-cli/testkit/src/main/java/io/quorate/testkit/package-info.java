/**
 * Real clusters for the tests of programs that use Quorate. It must not know the server: it runs
 * the server's program, {@code kvd}, or the nodes of {@code quorate-embedded}.
 *
 * <p>Start reading at {@link io.quorate.testkit.QuorateCluster}.
 */
package io.quorate.testkit;
