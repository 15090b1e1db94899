/**
 * The journal, the write-ahead log (WAL) that holds the logs of all groups of a node. All waiting
 * records are written with one append and one fsync (group commit). The journal consists of segment
 * files with batches of records, and an index in memory. Its recovery tells a torn write from
 * corruption.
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
