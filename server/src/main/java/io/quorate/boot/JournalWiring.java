package io.quorate.boot;

import io.quorate.adapter.file.JournalListener;
import io.quorate.adapter.loop.NodeLoop;
import io.quorate.adapter.metrics.NodeMetrics;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.journal.SegmentBacklog;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Passes the results of the journal's thread to the loop, and its statistics to the metrics. */
final class JournalWiring implements JournalListener {

    private static final Logger LOG = LoggerFactory.getLogger(JournalWiring.class);

    private final NodeLoop loop;
    private final DiskStatsTracker stats;
    private final NodeMetrics metrics;
    private final Consumer<Throwable> fatal;

    /** The acknowledgements of one fsync, collected so that the event loop gets them together. */
    private SortedMap<GroupId, ReplicaInput> responses = new TreeMap<>();

    /** {@code fatal} is called if the journal fails, and must end the node. */
    JournalWiring(
            NodeLoop loop, DiskStatsTracker stats, NodeMetrics metrics, Consumer<Throwable> fatal) {
        this.loop = loop;
        this.stats = stats;
        this.metrics = metrics;
        this.fatal = fatal;
    }

    @Override
    public void persisted(GroupId group, long ticket) {
        stats.changed(group);
        responses.put(group, new ReplicaInput.Persisted(ticket));
    }

    @Override
    public void fetched(GroupId group, long ticket, List<Entry> entries) {
        loop.post(group, new ReplicaInput.Fetched(ticket, entries));
    }

    @Override
    public void backlog(GroupId group, SegmentBacklog backlog) {
        stats.changed(group);
        loop.post(group, new ReplicaInput.JournalBacklog(backlog));
    }

    @Override
    public void spaceChanged(boolean hasSpace) {
        if (hasSpace) {
            metrics.disk().spaceFreed();
            LOG.info("the disk has free space again: this node takes writes");
        } else {
            metrics.disk().full();
            LOG.error("the disk is full: this node refuses writes, and still serves reads");
        }
        loop.postAll(new ReplicaInput.JournalSpace(hasSpace));
    }

    @Override
    public void failed(Throwable cause) {
        fatal.accept(cause);
    }

    @Override
    public void wrote(int persists, long bytes, long writeNanos, long syncNanos) {
        SortedMap<GroupId, ReplicaInput> all = responses;
        responses = new TreeMap<>();
        loop.run(() -> all.forEach(loop::post));
        stats.synced(syncNanos);
        metrics.disk().walWrote(bytes, writeNanos, syncNanos);
    }
}
