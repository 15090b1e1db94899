/**
 * The replicated state machine. It applies commands in the order of the log, gives each its
 * outcome, and keeps keys and values with all their past revisions.
 *
 * <p>The state lies behind the port {@link io.quorate.core.store.Store}: four families of sorted
 * rows, written in atomic batches. Only this package knows what the rows mean; the store moves
 * bytes. It must not know how entries are agreed on, who asks for reads, nor which database is
 * used.
 *
 * <p>Start reading at {@link io.quorate.core.state.KeyValueMachine}; {@link
 * io.quorate.core.state.Rows} has the layout of rows.
 */
package io.quorate.core.state;
