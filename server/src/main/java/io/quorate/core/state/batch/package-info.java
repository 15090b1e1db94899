/**
 * The changes of keys that the store does not have yet, in two layers: those of the current entry,
 * and those of the earlier entries of its batch. It must not know commands, leases or keyspaces.
 *
 * <p>Start reading at {@code EntryChanges}, then {@code BatchChanges}.
 */
package io.quorate.core.state.batch;
