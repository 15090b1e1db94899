/**
 * {@code kvctl verify}: runs clients against a cluster, records their history, and has {@link
 * io.quorate.verify} check it. The workloads must know neither picocli nor how kvctl prints.
 *
 * <p>Start reading at {@code WorkloadDriver}, then {@code WorkloadRun}.
 */
package io.quorate.cli.verify;
