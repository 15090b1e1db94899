package io.quorate.boot;

import io.netty.channel.EventLoop;
import io.quorate.adapter.file.JournalThread;
import io.quorate.adapter.grpc.GrpcServers;
import io.quorate.adapter.grpc.peer.GrpcPeers;
import io.quorate.adapter.loop.NodeLoop;
import io.quorate.adapter.metrics.NodeMetrics;
import io.quorate.replica.Limits;
import io.quorate.replica.digest.DigestLimits;
import io.quorate.replica.node.Steward;
import io.quorate.replica.snapshot.SnapshotLimits;

import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The parts of a node that all its groups share.
 *
 * @param pool for long reads
 * @param fatal learns of failures that no node survives
 */
record Commons(
        KvdConfig config,
        EventLoop eventLoop,
        NodeLoop loop,
        Steward steward,
        JournalThread journal,
        DiskFigures figures,
        GrpcPeers peers,
        GrpcServers servers,
        Entrance entrance,
        Executor pool,
        NodeMetrics metrics,
        Happenings happenings,
        Consumer<Throwable> fatal) {

    /** The limits of each replica. */
    Limits limits() {
        KvdConfig.Storage storage = config.storage();
        return Limits.defaults()
                .with(
                        storage.journalTailBytes(),
                        SnapshotLimits.defaults()
                                .withBytesPerSecond(storage.snapshotBytesPerSecond()))
                .with(DigestLimits.defaults(storage.scrubBytesPerSecond()))
                .keeping(storage.historyKeep());
    }
}
