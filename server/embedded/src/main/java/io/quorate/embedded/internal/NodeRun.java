package io.quorate.embedded.internal;

import io.quorate.boot.HostProcess;
import io.quorate.boot.NodeSupervisor;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.exit.StartupException;
import io.quorate.wire.FileFailures;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * One run of a node in this JVM, from start to stop. Thread-safe.
 *
 * <p>A dedicated daemon thread starts and stops the node. So all threads of the node are daemons,
 * and interrupting a caller cannot close the node's files.
 */
public final class NodeRun {

    private static final Logger LOG = LoggerFactory.getLogger(NodeRun.class);

    private final KvdConfig config;
    private final CompletableFuture<NodeSupervisor> started = new CompletableFuture<>();
    private final CompletableFuture<Consumer<NodeSupervisor>> ending = new CompletableFuture<>();
    private final CompletableFuture<Optional<Throwable>> ended = new CompletableFuture<>();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    private NodeRun(KvdConfig config) {
        this.config = config;
    }

    /** Begins to start a node, and does not wait. */
    public static NodeRun begin(KvdConfig config) {
        var run = new NodeRun(config);
        Thread.ofPlatform().name(config.id() + "-main").daemon().start(run::run);
        return run;
    }

    private void run() {
        try {
            var node = NodeSupervisor.start(config, HostProcess.shared(config.id(), this::fail));
            started.complete(node);
            ending.join().accept(node);
        } catch (StartupException refused) {
            failure.compareAndSet(null, refused);
        } catch (RuntimeException | Error broken) {
            fail(broken);
        } finally {
            Optional<Throwable> why = Optional.ofNullable(failure.get());
            why.ifPresent(started::completeExceptionally);
            ended.complete(why);
        }
    }

    /** Handles a fatal error by halting the node, where {@code kvd} would exit. */
    private void fail(Throwable cause) {
        boolean isFirst = failure.compareAndSet(null, cause);
        ending.complete(NodeSupervisor::halt);
        if (isFirst)
            LOG.error("node={} halted: {}", config.id(), FileFailures.message(cause), cause);
    }

    public KvdConfig config() {
        return config;
    }

    /** Completes when the node listens. Fails if it cannot start, leaving nothing open. */
    public CompletableFuture<NodeSupervisor> started() {
        return started;
    }

    /** Completes once the node has stopped, with the failure that has ended it, if any. */
    public CompletableFuture<Optional<Throwable>> ended() {
        return ended;
    }

    /** Begins a graceful shutdown, unless the node is ending already. */
    public void shutDown() {
        ending.complete(NodeSupervisor::closeAndWait);
    }

    /** Begins an abrupt stop, like a kill, unless the node is already stopping. */
    public void halt() {
        ending.complete(NodeSupervisor::halt);
    }
}
