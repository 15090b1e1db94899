/**
 * {@code kvctl verify}: runs clients against a cluster, and records their requests and responses.
 * The checkers in {@link io.quorate.verify} then check that record for consistency. The workloads
 * must know neither picocli nor how kvctl prints.
 *
 * <p>Start reading at {@code WorkloadDriver}, then {@code WorkloadRun}.
 */
package io.quorate.cli.verify;
