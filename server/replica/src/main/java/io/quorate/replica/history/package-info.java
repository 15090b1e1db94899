/**
 * Compaction of old revisions of keys: when the leader compacts them, and how each replica purges
 * their rows. The state machine decides which revisions can still be read. This package must not
 * know how rows are read from the store, nor on which thread.
 *
 * <p>Start reading at {@link io.quorate.replica.history.HistoryPurger}.
 */
package io.quorate.replica.history;
