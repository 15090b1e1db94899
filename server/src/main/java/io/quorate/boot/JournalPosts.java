package io.quorate.boot;

import io.quorate.adapter.file.JournalListener;
import io.quorate.adapter.loop.NodeLoop;
import io.quorate.adapter.metrics.NodeMetrics;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.Arrival;
import io.quorate.replica.journal.Backlog;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Passes the results of the journal's thread to the loop, and its statistics to the metrics. */
final class JournalPosts implements JournalListener {

    private static final Logger LOG = LoggerFactory.getLogger(JournalPosts.class);

    private final NodeLoop loop;
    private final DiskFigures figures;
    private final NodeMetrics metrics;
    private final Consumer<Throwable> fatal;

    /** The results of one fsync reach the loop together, so that one pass takes them all. */
    private SortedMap<GroupId, Arrival> answers = new TreeMap<>();

    /**
     * @param fatal called if the journal fails; it must end the process
     */
    JournalPosts(
            NodeLoop loop, DiskFigures figures, NodeMetrics metrics, Consumer<Throwable> fatal) {
        this.loop = loop;
        this.figures = figures;
        this.metrics = metrics;
        this.fatal = fatal;
    }

    @Override
    public void persisted(GroupId group, long ticket) {
        figures.changed(group);
        answers.put(group, new Arrival.Persisted(ticket));
    }

    @Override
    public void fetched(GroupId group, long ticket, List<Entry> entries) {
        loop.post(group, new Arrival.Fetched(ticket, entries));
    }

    @Override
    public void backlog(GroupId group, Backlog backlog) {
        figures.changed(group);
        loop.post(group, new Arrival.JournalBacklog(backlog));
    }

    @Override
    public void room(boolean hasRoom) {
        if (hasRoom) {
            metrics.disk().roomReturned();
            LOG.info("the disk has room again: this node takes writes");
        } else {
            metrics.disk().full();
            LOG.error("the disk is full: this node refuses writes, and still serves reads");
        }
        loop.postAll(new Arrival.JournalRoom(hasRoom));
    }

    @Override
    public void failed(Throwable cause) {
        fatal.accept(cause);
    }

    @Override
    public void wrote(int persists, long bytes, long writeNanos, long forceNanos) {
        SortedMap<GroupId, Arrival> all = answers;
        answers = new TreeMap<>();
        loop.run(() -> all.forEach(loop::post));
        figures.synced(forceNanos);
        metrics.disk().walWrote(bytes, writeNanos, forceNanos);
    }
}
