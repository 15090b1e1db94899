/**
 * Drives two-phase commit. Every node holds every group, so groups exchange no messages for it: a
 * group's leader reads the votes and decisions of the others in its own node's replicas, and
 * proposes what follows from them. An applied state may be old, but it is never wrong.
 *
 * <p>It must not know the engines, nor who calls.
 *
 * <p>Start reading at {@link io.quorate.replica.txn.TxnPlanner}.
 */
package io.quorate.replica.txn;
