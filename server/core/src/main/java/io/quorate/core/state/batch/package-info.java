/**
 * Holds the changes to keys that are not written to the store yet, in two layers: those of the
 * current log entry, and those of the earlier entries of its batch. This package must not depend on
 * commands, leases or keyspaces.
 *
 * <p>Start reading at {@code EntryChanges}, then {@code BatchChanges}.
 */
package io.quorate.core.state.batch;
