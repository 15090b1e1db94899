/**
 * The replicated state machine. It applies commands in the order of the log, gives each its
 * outcome, and keeps keys and values with all their past revisions.
 *
 * <p>The state lies behind the port {@link io.quorate.core.store.Store}: four families of sorted
 * rows, written in atomic batches. Only this package and those below it know what the rows mean;
 * the store moves bytes. It must not know how entries are agreed on, who asks for reads, nor which
 * database is used.
 *
 * <p>Start reading at {@link io.quorate.core.state.KeyValueMachine}; {@link
 * io.quorate.core.state.row.RowLayout} has the layout of rows. The packages below, from the lowest:
 * {@code row} (layout and caches), {@code digest} (corruption detection), {@code mvcc} (reads at a
 * revision), {@code batch} (changes that are not written yet) and {@code table} (leases, clients,
 * keyspaces).
 */
package io.quorate.core.state;
