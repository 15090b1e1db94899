/**
 * The on-disk state of a consensus group or quorum keyspace: the live store, the checkpoints that
 * are sent as snapshots, and the incoming snapshot, which is installed atomically. The code is
 * synchronous and deterministic, and does I/O through the interfaces {@code StateDisk} and {@code
 * StoreFactory}. It must not know RocksDB, threads, nor the peers that snapshots go to or come
 * from.
 *
 * <p>Start reading at {@code StateDirectories}. {@code StateWorker} runs its work off the event
 * loop.
 */
package io.quorate.replica.storage;
