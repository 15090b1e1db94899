package io.quorate.replica.journal;

import io.quorate.core.command.ClusterVersion;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The queue of requests to the journal (write-ahead log), and the steps that serve them. Its owner
 * runs the steps: a thread on a real node, an actor in the simulator.
 *
 * <p>Each iteration takes all posted requests in order, and checks for a preallocated segment. Then
 * it writes all waiting records as one batch with one fsync (group commit), unless there is no
 * space yet. Last, it serves one fetch.
 */
public final class JournalQueue {

    /** The limit on one fetch, by {@link Entry#bytes}; a single entry may be larger. */
    public static final int FETCH_BYTES_MAX = 1 << 20;

    /** The most files kept for reuse. A flush of the store releases one or two segments. */
    private static final int SPARES_MAX = 2;

    public sealed interface Request {

        /** A request to make records durable, after the records of all earlier requests. */
        record Persist(GroupId group, Effect.Persist persist) implements Request {}

        /** Read entries back. */
        record Fetch(GroupId group, Effect.FetchEntries fetch) implements Request {}

        /** Let the journal discard a group's entries up to an index. */
        record Release(GroupId group, long index) implements Request {}

        /** Drops all records of a group that has left this node. No request for it may follow. */
        record RemoveGroup(GroupId group) implements Request {}
    }

    /**
     * A batch that is written to the journal, and becomes durable at the next fsync. {@code
     * persists} is the number of Persist requests in it, and {@code bytes} the size of its records.
     */
    public record Staged(int persists, long bytes) {}

    private final Journal journal;
    private final SegmentPreallocator preallocator;
    private final JournalResponses responses;

    private final ArrayDeque<Request.Persist> persists = new ArrayDeque<>();
    private final ArrayDeque<Request.Fetch> fetches = new ArrayDeque<>();
    private final List<GroupAppend> batch = new ArrayList<>();
    private final TreeMap<GroupId, Long> tickets = new TreeMap<>();
    private long backlogReportedInSegment;
    private boolean isSpareRequested;
    private boolean hasSpace = true;

    /** Creates a queue, which from now on owns the journal. */
    public JournalQueue(
            Journal journal, SegmentPreallocator preallocator, JournalResponses responses) {
        this.journal = journal;
        this.preallocator = preallocator;
        this.responses = responses;
    }

    /**
     * Queues a request. First checks that the request truncates no entries marked as applied.
     * Checking at write time would give false alarms: while the request waits for disk space, a
     * later request may mark more entries as applied.
     */
    public void take(Request request) throws IOException {
        switch (request) {
            case Request.Persist persist -> {
                journal.requireMayTruncate(persist.group(), persist.persist().records());
                persists.add(persist);
            }
            case Request.Fetch fetch -> fetches.add(fetch);
            case Request.Release release -> journal.release(release.group(), release.index());
            case Request.RemoveGroup(GroupId ended) -> {
                persists.removeIf(persist -> persist.group().equals(ended));
                journal.removeGroup(ended);
            }
        }
    }

    /**
     * Takes a preallocated segment if one is ready, and requests another if there is no spare.
     * Reports when the disk runs out of space or has space again.
     *
     * @param clusterVersion decides whether the files of released segments are kept for reuse. On a
     *     full disk they are deleted in any case
     */
    public void pollPreallocator(int clusterVersion) throws IOException {
        boolean mayReuse = clusterVersion >= ClusterVersion.WITH_REUSED_SEGMENTS;
        boolean hasFreed =
                journal.limitSpares(mayReuse && !preallocator.isFailing() ? SPARES_MAX : 0);
        if (hasFreed) preallocator.recheck();
        preallocator.take().ifPresent(this::offer);
        if (!journal.hasSpare() && !isSpareRequested) {
            isSpareRequested = true;
            preallocator.request();
        }
        if (hasSpace != preallocator.isFailing()) return;
        hasSpace = !hasSpace;
        responses.spaceChanged(hasSpace);
    }

    private void offer(SpareSegment spare) {
        isSpareRequested = false;
        journal.offer(spare);
    }

    /**
     * Appends one batch of waiting records, without an fsync, and returns what to fsync. Empty if
     * nothing waits, or if the disk is full: the records then stay queued for a later call.
     */
    public Optional<Staged> stage() throws IOException {
        reportBacklogs();
        long bytes = collectBatch();
        if (batch.isEmpty() || !journal.hasSpaceFor(bytes)) return Optional.empty();
        try {
            journal.stage(batch);
        } catch (DiskFullException noSpace) {
            return Optional.empty();
        }
        for (int i = batch.size(); i > 0; i--) persists.poll();
        return Optional.of(new Staged(batch.size(), bytes));
    }

    /** Once per new segment, tells each group which of its entries pin old segments on disk. */
    private void reportBacklogs() throws IOException {
        if (backlogReportedInSegment == journal.currentSegment()) return;
        backlogReportedInSegment = journal.currentSegment();
        journal.deleteUnusedSegments();
        journal.backlogs().forEach(responses::backlog);
    }

    /** Picks the waiting records for the next batch. Returns their size in bytes. */
    private long collectBatch() {
        batch.clear();
        tickets.clear();
        long bytes = 0;
        for (Request.Persist next : persists) {
            long more = JournalFormat.recordsBytes(next.persist().records());
            if (bytes > 0 && bytes + more > journal.limits().batchBytesMax()) break;
            bytes += more;
            batch.add(new GroupAppend(next.group(), next.persist().records()));
            tickets.put(next.group(), next.persist().ticket());
        }
        return bytes;
    }

    /** Makes the staged batch durable, and acknowledges its requests. */
    public void sync() throws IOException {
        journal.sync();
        tickets.forEach(responses::persisted);
    }

    public boolean hasFetch() {
        return !fetches.isEmpty();
    }

    /** Reads the log entries of the oldest waiting fetch request, and responds with them. */
    public void fetch() throws IOException, JournalCorruptException {
        Request.Fetch next = fetches.remove();
        Effect.FetchEntries fetch = next.fetch();
        int bytesMax = Math.min(fetch.bytesMax(), FETCH_BYTES_MAX);
        List<Entry> entries = journal.read(next.group(), fetch.from(), fetch.to(), bytesMax);
        responses.fetched(next.group(), fetch.ticket(), entries);
    }
}
