package io.quorate.api.grpc;

/** Disk statistics of one group. Reading them is cheap, and safe from any thread. */
public interface GroupStorageStats {

    long journalFirstIndex();

    long journalBytes();

    /** About how long the journal currently takes to fsync a batch, in microseconds. */
    long journalSyncMicros();

    /** Bytes of the store's files, and of the rows that are not flushed yet. */
    long storeBytes();
}
