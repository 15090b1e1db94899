/**
 * The journal, a write-ahead log (WAL): the logs of all groups of a node on its disk. All that
 * waits is written with one append and one fsync. The journal consists of segments with batches of
 * records, and an index in memory. Its recovery tells a torn write from corruption.
 *
 * <p>This package is synchronous, single-threaded and deterministic. It reaches files through the
 * port {@link io.quorate.replica.journal.Disk}, and knows no thread, no clock and no engine. {@code
 * docs/internals/storage.md} describes the format.
 *
 * <p>Start reading at {@link io.quorate.replica.journal.Journal}, then {@link
 * io.quorate.replica.journal.JournalQueue} for the order of work, {@code JournalRecovery} for
 * restarts, and {@code JournalFormat} for the bytes.
 */
package io.quorate.replica.journal;
