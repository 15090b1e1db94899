package io.quorate.boot;

import io.quorate.adapter.file.DiskReserve;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.exit.StartupException;
import io.quorate.boot.recovery.ClusterIdResolver;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs a node, and starts it again in this process for the promotion of its site, or if a disk
 * quota has stopped its store and there is free space again. RocksDB goes on by itself after a full
 * disk, but after a used-up quota only a new opening helps. That loses what the store has in
 * memory, so the node replays its journal, as at any start. Any thread may pause or stop it.
 */
public final class NodeSupervisor implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NodeSupervisor.class);

    /** The time between two checks of the store. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    /**
     * The minimum time between two restarts. A large compaction may use up the quota again at once,
     * and the node should then mostly serve reads.
     */
    private static final Duration RESTART_INTERVAL_MIN = Duration.ofMinutes(1);

    /** The next node needs the data directory, so it waits for the check of a large snapshot. */
    private static final Duration SNAPSHOT_WORK_MAX = Duration.ofHours(1);

    /** A frozen node owes its clients nothing, and the promotion waits for it. */
    private static final Duration FROZEN_DRAIN_MAX = Duration.ofMillis(200);

    private final KvdConfig config;
    private final HostProcess host;
    private final CountDownLatch closed = new CountDownLatch(1);

    /** Empty while the next node starts, because the heap may be too small for two. */
    private volatile Optional<Node> node;

    /** Incomplete while the node is paused. */
    private volatile CompletableFuture<Void> resumption = CompletableFuture.completedFuture(null);

    private NodeSupervisor(KvdConfig config, HostProcess host) throws StartupException {
        this.config = config;
        this.host = host;
        supervise(Node.start(config, host));
    }

    private synchronized void supervise(Node started) {
        node = Optional.of(started);
        var _ =
                started.restartRequest()
                        .thenRun(
                                () ->
                                        inBackground(
                                                "promoting", () -> restartForPromotion(started)));
    }

    private void inBackground(String name, Runnable work) {
        Thread.ofPlatform()
                .name(name)
                .uncaughtExceptionHandler((_, failure) -> host.fatal().accept(failure))
                .start(work);
    }

    private synchronized void restartForPromotion(Node frozen) {
        if (closed.getCount() == 0 || !node.equals(Optional.of(frozen))) return;
        LOG.warn("this node restarts for the promotion of its site");
        frozen.close(SNAPSHOT_WORK_MAX, FROZEN_DRAIN_MAX);
        startNext();
    }

    private void startNext() {
        node = Optional.empty();
        try {
            supervise(Node.restart(config, host));
        } catch (StartupException failure) {
            host.fatal().accept(failure);
        }
    }

    /**
     * Starts a node. It first restores a backup or asks for the cluster to join, if the settings
     * say so.
     *
     * @throws StartupException if it cannot start; nothing is then open
     */
    public static NodeSupervisor start(KvdConfig config, HostProcess host) throws StartupException {
        // A restore cannot be repeated with corrected flags.
        if (config.cluster().restoreFrom().isPresent()) Node.checkFiles(config);
        var supervisor = new NodeSupervisor(ClusterIdResolver.resolve(config), host);
        supervisor.inBackground("restarting", supervisor::run);
        return supervisor;
    }

    private void run() {
        try {
            Duration pause = CHECK_INTERVAL;
            while (!closed.await(pause.toNanos(), TimeUnit.NANOSECONDS)) {
                if (node.filter(Node::isStoppedByQuota).isEmpty()) {
                    pause = CHECK_INTERVAL;
                } else if (DiskReserve.probeFreeSpace(config.node().dataDir())) {
                    restartAfterQuota();
                    pause = RESTART_INTERVAL_MIN;
                } else if (pause.compareTo(RESTART_INTERVAL_MIN) < 0) {
                    // A trial uses the quota up for a moment, also for others who share it.
                    pause = pause.plus(CHECK_INTERVAL);
                }
            }
        } catch (InterruptedException failure) {
            host.fatal().accept(failure);
        }
    }

    private synchronized void restartAfterQuota() {
        if (closed.getCount() == 0) return;
        LOG.warn("a disk quota stopped the store, and there is space again: this node restarts");
        node.ifPresent(old -> old.close(SNAPSHOT_WORK_MAX));
        startNext();
    }

    /** What {@code /readyz} says. It never completes if the node halts first. */
    public CompletionStage<Boolean> isReady() {
        return node.map(Node::isReady).orElseGet(() -> CompletableFuture.completedStage(false));
    }

    /** Freezes the node until {@link #resume}. Its connections stay open. */
    public synchronized void pause() {
        if (!resumption.isDone()) return;
        resumption = new CompletableFuture<>();
        node.ifPresent(running -> running.pauseUntil(resumption));
    }

    /** Continues the node if it is paused. */
    public void resume() {
        resumption.complete(null);
    }

    /** Stops the node, after a restart that is under way. The process is about to end. */
    @Override
    public void close() {
        end(Node::close);
    }

    /** Stops the node gracefully, and waits until it has closed all its files. */
    public void closeAndWait() {
        end(running -> running.close(SNAPSHOT_WORK_MAX));
    }

    /** Stops the node as a kill would, and waits until it has closed all its files. */
    public void halt() {
        node.ifPresent(Node::stopTurns);
        end(running -> running.halt(SNAPSHOT_WORK_MAX));
    }

    private void end(Consumer<Node> how) {
        closed.countDown();
        resume(); // A restart may hold the lock, and wait for the paused loop.
        synchronized (this) {
            resume();
            Optional<Node> last = node;
            node = Optional.empty();
            last.ifPresent(how);
        }
    }
}
