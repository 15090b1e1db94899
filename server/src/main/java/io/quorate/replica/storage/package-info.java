/**
 * A group's or ring's state on disk: the live store, the checkpoints that are sent as snapshots,
 * and the incoming snapshot, which is installed atomically. The code is synchronous and
 * deterministic, over the ports {@code StateDisk} and {@code StoreFactory}. It must not know
 * RocksDB, threads, nor the peers that snapshots go to or come from.
 *
 * <p>Start reading at {@code StateDirectories}. {@code StateWorker} runs its work off the loop.
 */
package io.quorate.replica.storage;
