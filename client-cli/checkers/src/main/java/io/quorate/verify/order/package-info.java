/**
 * Checks orders that linearizability does not demand: that of the overlapping calls of a pipeline,
 * and that of the holders of a lock.
 *
 * <p>Start reading at {@link io.quorate.verify.order.PipelineOrder}.
 */
package io.quorate.verify.order;
