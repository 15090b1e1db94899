package io.quorate.boot;

import io.quorate.adapter.file.StateThread.Flush;
import io.quorate.adapter.rocks.RocksStats;
import io.quorate.core.engine.Members;
import io.quorate.replica.node.StartupGate.Progress;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * The replica of a group or ring, with its store and services on this node. It is opened and closed
 * off the loop.
 */
interface HostedReplica {

    /** Takes part in its group and serves clients from now on. On the loop. */
    void register();

    /** Stops serving, because its group has ended. On the loop. */
    void unregister();

    /** Whether it has completed the last change of the cluster's members. On the loop. */
    boolean hasSyncedMembers(Members cluster);

    /** How far it has caught up since this node started. On the loop. */
    Progress progress();

    /** Whether its keyspace can be read or written through this node. On the loop. */
    boolean canServe();

    /** Whether its store takes no writes until this node is started again. */
    boolean isStoppedByQuota();

    /** The statistics of its store; empty if that is closed. Any thread may call this. */
    Optional<RocksStats> storeStats();

    /** Begins no more work on its disk. */
    void stopWork();

    /**
     * Closes its store, when the loop no longer uses it.
     *
     * @param timeout how long to wait for work that has begun
     * @return false if that work goes on; the store is then still open
     */
    boolean close(Duration timeout, Flush flush) throws IOException;
}
