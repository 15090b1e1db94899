/**
 * Checks orderings that linearizability does not require: of the overlapping calls of a pipeline,
 * and of the holders of a lock.
 *
 * <p>Start reading at {@link io.quorate.verify.order.PipelineOrder}.
 */
package io.quorate.verify.order;
