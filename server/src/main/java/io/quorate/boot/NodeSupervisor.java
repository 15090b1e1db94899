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
 * Runs a node, and restarts it within this process when its standby site is promoted, to complete a
 * repair, or when space is free again after a disk quota stopped its store. RocksDB resumes by
 * itself after a full disk, but must be reopened after a quota error. That loses the memtables, so
 * the node replays its journal, as at any start. Any thread may pause or stop it.
 */
public final class NodeSupervisor implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NodeSupervisor.class);

    /** The time between two checks of whether a disk quota has stopped a store. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    /**
     * The minimum time between two restarts after a disk quota error. A large compaction may
     * exhaust the quota again at once, and constant restarts would keep the node from serving
     * reads.
     */
    private static final Duration RESTART_INTERVAL_MIN = Duration.ofMinutes(1);

    /**
     * How long a stopping node waits for a running snapshot task to end. The data directory stays
     * locked during the wait.
     */
    private static final Duration SNAPSHOT_WORK_MAX = Duration.ofHours(1);

    /**
     * How long a node waits for open requests before it restarts to promote its standby site. The
     * wait is short, because the node has already stopped taking writes.
     */
    private static final Duration FROZEN_DRAIN_MAX = Duration.ofMillis(200);

    private final KvdConfig config;
    private final HostProcess host;
    private final CountDownLatch closed = new CountDownLatch(1);

    /** The running node. Cleared during a restart, because the heap may be too small for two. */
    private volatile Optional<Node> node;

    /** Completes when a paused node may resume; already complete if it is not paused. */
    private volatile CompletableFuture<Void> resumption = CompletableFuture.completedFuture(null);

    private NodeSupervisor(KvdConfig config, HostProcess host) throws StartupException {
        this.config = config;
        this.host = host;
        supervise(Node.start(config, host));
    }

    private synchronized void supervise(Node started) {
        node = Optional.of(started);
        Runnable restart = () -> restartForPromotion(started);
        var _ = started.restartRequest().thenRun(() -> inBackground("promoting", restart));
        Runnable repair = () -> restartForRepair(started);
        var _ = started.repairRequest().thenRun(() -> inBackground("repairing", repair));
    }

    private synchronized void restartForRepair(Node damaged) {
        if (closed.getCount() == 0 || !node.equals(Optional.of(damaged))) return;
        LOG.warn("this node restarts to go on with the repair of its damaged data");
        if (damaged.isHalted()) damaged.halt(SNAPSHOT_WORK_MAX);
        else damaged.close(SNAPSHOT_WORK_MAX);
        startNext();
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
        host.ringLosses().addAndGet(node.map(Node::ringLosses).orElse(0L));
        node = Optional.empty();
        try {
            supervise(Node.restart(config, host));
        } catch (StartupException failure) {
            host.fatal().accept(failure);
        }
    }

    /**
     * Starts a node. With {@code --restore-from} it first restores the backup, and with {@code
     * --join} it first asks the members for the cluster id.
     *
     * @throws StartupException if it cannot start; nothing is then open
     */
    public static NodeSupervisor start(KvdConfig config, HostProcess host) throws StartupException {
        // Check the certificate and password files before restoring: a restore needs an empty data
        // directory, so it cannot be rerun with corrected flags.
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
                    // Back off: each probe writes a large temporary file, which takes disk quota
                    // that other programs may need.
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

    /** Runs the readiness probe {@code /readyz}. No result comes if the node halts first. */
    public CompletionStage<Boolean> isReady() {
        return node.map(Node::isReady).orElseGet(() -> CompletableFuture.completedStage(false));
    }

    /** Freezes the node until {@link #resume}. Its connections stay open. */
    public synchronized void pause() {
        if (!resumption.isDone()) return;
        resumption = new CompletableFuture<>();
        node.ifPresent(running -> running.pauseUntil(resumption));
    }

    public void resume() {
        resumption.complete(null);
    }

    /** Stops the node before the process exits. Waits for any restart in progress. */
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
