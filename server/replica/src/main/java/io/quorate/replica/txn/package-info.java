/**
 * Drives two-phase commit across consensus groups. A group's leader reads the other groups' votes
 * and decisions, and proposes the next step. It reads them from its own node's replicas, or from
 * the views that placed groups send ({@code TxnExchange}). Both may lag, but show only committed
 * votes and decisions.
 *
 * <p>This package must not know the engines, nor its callers.
 *
 * <p>Start reading at {@link io.quorate.replica.txn.TxnPlanner}. {@code TerminationPlanner} ends
 * the transactions of a lost coordinator.
 */
package io.quorate.replica.txn;
