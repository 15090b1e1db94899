/**
 * The state of two-phase commit in one group: the transactions that it coordinates, its parts of
 * transactions, and their locks. All of it is in rows, so snapshots, digests and new leaders have
 * it.
 *
 * <p>It must not know how parts are executed, nor who proposes the steps.
 *
 * <p>Start reading at {@link io.quorate.core.state.txn.TxnTable}.
 */
package io.quorate.core.state.txn;
