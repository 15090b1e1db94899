/**
 * Drives two-phase commit across consensus groups. Every node hosts every group, so the groups
 * exchange no messages for it. A group's leader reads the other groups' votes and decisions from
 * its own node's replicas, and proposes the next step. Those replicas may lag, but show only
 * committed votes and decisions.
 *
 * <p>This package must not know the engines, nor its callers.
 *
 * <p>Start reading at {@link io.quorate.replica.txn.TxnPlanner}.
 */
package io.quorate.replica.txn;
