package io.quorate.boot;

import io.quorate.adapter.file.JournalListener;
import io.quorate.adapter.loop.NodeLoop;
import io.quorate.adapter.metrics.NodeMetrics;
import io.quorate.api.admin.JournalStats;
import io.quorate.boot.storage.NodeStorage;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.SegmentBacklog;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Receives what the journal's thread reports: passes the results to the loop, and keeps the
 * journal's statistics. Runs on that thread, but any thread may read the statistics.
 */
final class JournalWiring implements JournalListener {

    private static final Logger LOG = LoggerFactory.getLogger(JournalWiring.class);

    /** The moving average of the fsync time covers about this many fsyncs. */
    private static final int AVERAGED_SYNCS = 16;

    private final Journal journal;
    private final NodeLoop loop;
    private final NodeMetrics metrics;
    private final Consumer<Throwable> fatal;
    private final Map<GroupId, Long> firstIndexes = new ConcurrentHashMap<>();
    private volatile long journalBytes;
    private volatile long averageSyncNanos;

    /** The acknowledgements of one fsync, collected so that the event loop gets them together. */
    private SortedMap<GroupId, ReplicaInput> responses = new TreeMap<>();

    /**
     * Reads the journal, so call it before the journal's thread starts. {@code fatal} is called if
     * the journal fails, and must end the node.
     */
    JournalWiring(
            NodeStorage storage, NodeLoop loop, NodeMetrics metrics, Consumer<Throwable> fatal) {
        this.journal = storage.journal();
        this.loop = loop;
        this.metrics = metrics;
        this.fatal = fatal;
        this.journalBytes = journal.bytes();
        journal.logs().forEach(this::readFirstIndex);
    }

    private void readFirstIndex(GroupId group) {
        firstIndexes.put(group, journal.firstIndex(group));
    }

    /** The journal's current statistics for one group. Cheap, and safe from any thread. */
    JournalStats stats(GroupId group) {
        long firstIndex = firstIndexes.getOrDefault(group, 1L);
        return new JournalStats(firstIndex, journalBytes, averageSyncNanos / 1_000);
    }

    void removeStats(GroupId group) {
        firstIndexes.remove(group);
    }

    @Override
    public void persisted(GroupId group, long ticket) {
        readFirstIndex(group);
        responses.put(group, new ReplicaInput.Persisted(ticket));
    }

    @Override
    public void fetched(GroupId group, long ticket, List<Entry> entries) {
        loop.post(group, new ReplicaInput.Fetched(ticket, entries));
    }

    @Override
    public void backlog(GroupId group, SegmentBacklog backlog) {
        readFirstIndex(group);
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
        long before = averageSyncNanos;
        averageSyncNanos = before == 0 ? syncNanos : before + (syncNanos - before) / AVERAGED_SYNCS;
        journalBytes = journal.bytes();
        readFirstIndex(GroupId.FIRST);
        metrics.disk().walWrote(bytes, writeNanos, syncNanos);
    }
}
