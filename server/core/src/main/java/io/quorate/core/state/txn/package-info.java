/**
 * The state of two-phase commit in one group: the transactions that it coordinates, its parts of
 * transactions, and their locks. This state is kept in the replicated store, so snapshots and
 * digests include it, and a new leader has it.
 *
 * <p>This package must not depend on how parts are executed, or on who proposes the commit steps.
 *
 * <p>Start reading at {@link io.quorate.core.state.txn.TxnTable}.
 */
package io.quorate.core.state.txn;
