/**
 * The replicated state machine. It applies commands in log order, gives each its outcome, and keeps
 * keys and values with all their past revisions.
 *
 * <p>The state is stored through the {@link io.quorate.core.store.Store} interface: four column
 * families of sorted rows, written in atomic batches. Only this package and its subpackages know
 * what the rows mean. They must not know how entries are agreed on, who asks for reads, or which
 * database is used.
 *
 * <p>Start reading at {@link io.quorate.core.state.KeyValueMachine}; {@link
 * io.quorate.core.state.row.RowLayout} has the layout of rows. The subpackages, from the lowest:
 * {@code row} (layout and caches), {@code digest} (corruption detection), {@code mvcc} (reads at a
 * revision), {@code batch} (changes that are not written yet), {@code table} (leases, clients,
 * keyspaces) and {@code txn} (two-phase commit).
 */
package io.quorate.core.state;
