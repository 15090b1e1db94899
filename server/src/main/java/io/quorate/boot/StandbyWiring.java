package io.quorate.boot;

import io.quorate.adapter.file.DiskReserve;
import io.quorate.api.grpc.GrpcServers;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.console.RecentEvents;
import io.quorate.boot.storage.NodeStorage;
import io.quorate.boot.storage.PromotionFile;
import io.quorate.core.NodeId;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.store.Store;
import io.quorate.peer.GrpcPeers;
import io.quorate.replica.api.Outbox;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.node.GroupReconciler;
import io.quorate.replica.placement.NodeReports;
import io.quorate.replica.standby.PromotionState;
import io.quorate.replica.standby.StandbyConfig;
import io.quorate.replica.standby.StandbyDriver;
import io.quorate.replica.standby.StandbyHost;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Connects the {@link StandbyDriver} to the node, and logs when the node is fenced or unfenced. A
 * fenced node serves only eventual reads, because another site may be promoted to primary.
 */
final class StandbyWiring implements StandbyHost {

    private static final Logger LOG = LoggerFactory.getLogger(StandbyWiring.class);

    /** The delay before a failed write of the promotion file is retried. */
    private static final long RETRY_SECONDS = 1;

    private final Path dataDir;

    /** The space that a promotion needs: a new segment after the restart, and room for flushes. */
    private final long promotionBytes;

    private final NodeThreads threads;
    private final GrpcPeers peers;
    private final GroupReconciler reconciler;
    private final RecentEvents events;
    private final StandbyDriver driver;
    private final CompletableFuture<Void> restart = new CompletableFuture<>();
    private volatile boolean isClosed;
    private Optional<String> loggedFence = Optional.empty();

    StandbyWiring(
            KvdConfig config,
            NodeStorage storage,
            NodeThreads threads,
            GrpcPeers peers,
            GroupReconciler reconciler,
            RecentEvents events) {
        this.dataDir = storage.directory().path();
        this.promotionBytes =
                storage.journal().limits().segmentBytes() + Store.DELETES_FREE_BYTES_MIN;
        this.threads = threads;
        this.peers = peers;
        this.reconciler = reconciler;
        this.events = events;
        var settings =
                new StandbyConfig(
                        config.id(),
                        config.node().site(),
                        config.node().standbyTimeout().map(Duration::toNanos),
                        StandbyConfig.PERIOD_NANOS,
                        new SecureRandom().nextLong());
        this.driver = new StandbyDriver(settings, this, storage.promotion());
        threads.loop().scheduler().follow(driver::site, driver::wakeNanos);
        peers.admit(driver::hasFenced);
    }

    StandbyDriver driver() {
        return driver;
    }

    /** Completes on the event loop when a site promotion requires this node to restart. */
    CompletableFuture<Void> restartRequest() {
        return restart;
    }

    Outbox outbox(GroupId id) {
        Outbox direct = peers.of(id);
        return new Outbox() {
            @Override
            public void send(GroupId group, NodeId to, PeerMessage message) {
                driver.send(group, to, message);
            }

            @Override
            public void connect(Members members) {
                direct.connect(members);
            }

            @Override
            public void flush() {}
        };
    }

    /**
     * Runs the standby driver, in each event loop iteration. Tells the servers when this node
     * becomes fenced (limited to eventual reads) or stops being fenced.
     */
    void run(long nowNanos, GrpcServers servers) {
        driver.run(nowNanos);
        Optional<String> fence = driver.fence();
        if (fence.equals(loggedFence)) return;
        loggedFence = fence;
        servers.api().health().setFenced(fence.isPresent());
        if (fence.isPresent()) {
            LOG.warn("this node {}, and serves only eventual reads", fence.get());
            events.add(RecentEvents.Kind.ALARM, "this node " + fence.get());
        } else {
            LOG.info("a majority of each site answers, and this node serves again");
        }
    }

    @Override
    public long nowNanos() {
        return threads.loop().scheduler().nowNanos();
    }

    @Override
    public void post(GroupId group, ReplicaInput input) {
        threads.loop().post(group, input);
    }

    @Override
    public void send(GroupId group, NodeId to, PeerMessage message) {
        peers.send(group, to, message);
        threads.loop().schedulePass();
    }

    @Override
    public Set<NodeId> connected() {
        return threads.loop().scheduler().connected();
    }

    @Override
    public Directory directory() {
        return reconciler.directory();
    }

    @Override
    public NodeReports reports() {
        return reconciler.placement().reports();
    }

    @Override
    public Directory storedDirectory() {
        return threads.replicas().stored().directory();
    }

    @Override
    public Map<NodeId, String> announcedSites() {
        return peers.directory().sites();
    }

    @Override
    public boolean isRemoved() {
        return peers.isRemoved();
    }

    @Override
    public boolean hasSpace() {
        return threads.loop().scheduler().hasSpace()
                || DiskReserve.hasLeft(dataDir, promotionBytes);
    }

    @Override
    public void store(PromotionState state, Runnable whenDurable) {
        Thread.ofPlatform().name("promotion").daemon().start(() -> write(state, whenDurable));
    }

    private void write(PromotionState state, Runnable whenDurable) {
        while (!writeUnlessClosed(state)) {
            if (isClosed) return;
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(RETRY_SECONDS));
        }
        threads.loop().run(whenDurable);
    }

    private synchronized boolean writeUnlessClosed(PromotionState state) {
        try {
            if (!isClosed) PromotionFile.write(dataDir, state);
            return !isClosed;
        } catch (IOException refused) {
            LOG.error(
                    "cannot write the file '{}', and tries again: {}",
                    PromotionFile.FILE,
                    refused.toString());
            return false;
        }
    }

    @Override
    public void restart() {
        restart.complete(null);
    }

    /**
     * Aborts a site promotion that this node leads, and stops writing the promotion file. Do not
     * call it on the event loop.
     */
    synchronized void close() {
        isClosed = true;
        threads.loop().run(driver::stop);
    }
}
