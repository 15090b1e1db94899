/**
 * Drives two-phase commit. Every node hosts every group, so the groups exchange no messages for it:
 * a group's leader reads the other groups' votes and decisions from its own node's replicas, and
 * proposes the next step. An applied state may be stale, but is never wrong.
 *
 * <p>This package must not know the engines, nor its callers.
 *
 * <p>Start reading at {@link io.quorate.replica.txn.TxnPlanner}.
 */
package io.quorate.replica.txn;
