package io.quorate.boot;

import io.quorate.adapter.file.StateThread.Flush;
import io.quorate.core.engine.Members;
import io.quorate.core.store.StoreStats;
import io.quorate.replica.node.StartupGate.Progress;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * The replica of a group or ring, with its store and services on this node. It is opened and closed
 * off the loop.
 */
interface HostedReplica {

    /** Starts taking part in the group and serving clients. Call only on the event loop. */
    void register();

    /** Stops serving, because its group has ended. On the loop. */
    void unregister();

    /** Whether the replica has completed the cluster's last membership change. On the loop. */
    boolean hasSyncedMembers(Members cluster);

    /** How far the replica has caught up since this node started. Call only on the loop. */
    Progress progress();

    /** Whether its keyspace can be read or written through this node. On the loop. */
    boolean canServe();

    /** Whether a disk quota has stopped the store's writes until this node restarts. */
    boolean isStoppedByQuota();

    /** The statistics of its store; empty if that is closed. Any thread may call this. */
    Optional<StoreStats> storeStats();

    /** Stops the replica from starting new background disk tasks. */
    void stopWork();

    /**
     * Closes its store, when the loop no longer uses it.
     *
     * @param timeout how long to wait for work that has begun
     * @return false if that work goes on; the store is then still open
     */
    boolean close(Duration timeout, Flush flush) throws IOException;
}
