package io.quorate.boot;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.adapter.file.DiskReserve;
import io.quorate.adapter.file.JournalThread;
import io.quorate.adapter.loop.NodeLoop;
import io.quorate.adapter.metrics.NodeMetrics;
import io.quorate.boot.storage.NodeStorage;
import io.quorate.replica.ReplicaLimits;
import io.quorate.replica.api.JournalPort;
import io.quorate.replica.node.JournalBatcher;
import io.quorate.transport.Sockets;

import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;

/**
 * The second stage of building a node: its event loop, the journal's thread and the read pool. The
 * loop and the journal do not run yet.
 *
 * @param pool runs long reads
 * @param replicas the replicas that the loop will run; still empty
 */
record NodeThreads(
        EventLoopGroup loops,
        EventLoop eventLoop,
        NodeLoop loop,
        ExecutorService pool,
        JournalThread journal,
        JournalBatcher journalBatcher,
        JournalPort journalPort,
        JournalWiring journalWiring,
        ReplicaRegistry replicas) {

    static NodeThreads create(
            NodeStorage storage, NodeMetrics metrics, String prefix, Consumer<Throwable> fatal) {
        EventLoopGroup loops = newLoop(prefix + "loop");
        ExecutorService pool = ReadPool.start(loops::isShuttingDown, fatal);
        EventLoop eventLoop = loops.next();
        int requestsMax = ReplicaLimits.defaults().requestsMax();
        var loop = new NodeLoop(eventLoop, requestsMax, metrics::turnTook, fatal);
        var replicas = new ReplicaRegistry(storage.roster());
        var wiring = new JournalWiring(storage, loop, metrics, fatal);
        var reserve = DiskReserve.of(storage.directory().path(), replicas::isStoppedByQuota);
        var journal = new JournalThread(storage.journal(), reserve, wiring);
        var batcher = new JournalBatcher(journal::post, loop.scheduler()::hasTurnsLeft);
        JournalPort port = loop.scheduler().watched(batcher);
        return new NodeThreads(
                loops, eventLoop, loop, pool, journal, batcher, port, wiring, replicas);
    }

    /**
     * Creates an event loop with one thread, on epoll if available. The loop's thread is a daemon
     * if the calling thread is a daemon.
     */
    static EventLoopGroup newLoop(String name) {
        return Sockets.newLoop(new DefaultThreadFactory(name, Thread.currentThread().isDaemon()));
    }

    /** Waits until the event loop has run all queued tasks. Do not call it on the loop. */
    void awaitLoop() {
        eventLoop.submit(() -> {}).syncUninterruptibly();
    }
}
