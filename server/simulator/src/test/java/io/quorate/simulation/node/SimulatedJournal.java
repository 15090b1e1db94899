package io.quorate.simulation.node;

import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.JournalPort;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.JournalCorruptException;
import io.quorate.replica.journal.JournalQueue;
import io.quorate.replica.journal.JournalQueue.Request;
import io.quorate.replica.journal.JournalResponses;
import io.quorate.replica.journal.SegmentBacklog;
import io.quorate.replica.journal.SegmentPreallocator;
import io.quorate.replica.journal.SpareSegment;
import io.quorate.replica.node.Mailboxes;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

/**
 * The journal's thread as an actor: it does the same {@link JournalQueue} in the same order as
 * {@code JournalThread}, but an fsync and a read return later, with any event in between. A second
 * actor prepares segments ahead, and tries again while the disk is full.
 */
public final class SimulatedJournal implements JournalPort, JournalResponses {

    /** How long the preparing actor waits after a disk that was full. */
    private static final long RETRY_NANOS = 500_000_000L;

    /** Where the actors run. */
    interface Host {

        /** Does a step of the actor after a time, if the process lives then and is not paused. */
        void later(long nanos, DiskStep step);

        /** The same for a step that ends a wait for the disk, which may hang. */
        void onDisk(long nanos, DiskStep step);

        Mailboxes mailboxes();

        /** Everything up to a ticket is durable, and nobody was told yet. */
        void durable(GroupId group, long ticket);

        /** The journal goes on in another segment. */
        void rolled();

        /** The cluster's version, as far as this node has applied it. */
        int clusterVersion();

        long wakeNanos();

        long forceNanos();

        long readNanos();

        long prepareNanos();
    }

    /** A step that may meet the disk's faults. */
    interface DiskStep {
        void run() throws IOException, JournalCorruptException;
    }

    private final Journal journal;
    private final Host host;
    private final JournalQueue work;

    /** What was posted, in order, and was not taken yet. */
    private final ArrayDeque<Request> arrivals = new ArrayDeque<>();

    /** Whether a turn is in progress, or is to come. */
    private boolean isBusy;

    /** Whether something came since the last turn began. */
    private boolean isWoken;

    SimulatedJournal(Journal journal, Host host) {
        this.journal = journal;
        this.host = host;
        work = new JournalQueue(journal, this.new Preparing(), this);
    }

    /** For work that is done before the actor begins. */
    public Journal files() {
        return journal;
    }

    void forget(GroupId group) {
        submit(new Request.RemoveGroup(group));
    }

    @Override
    public void submit(Request request) {
        arrivals.add(request);
        wake();
    }

    /** Looks whether there is anything to do. */
    void wake() {
        isWoken = true;
        if (!isBusy) runNext();
    }

    private void runNext() {
        isBusy = true;
        host.later(host.wakeNanos(), this::turn);
    }

    private void turn() throws IOException {
        isWoken = false;
        for (Request next = arrivals.poll(); next != null; next = arrivals.poll()) work.take(next);
        work.pollPreallocator(host.clusterVersion());
        long segmentsBytes = journal.bytes();
        boolean isStaged = work.stage().isPresent();
        if (journal.bytes() > segmentsBytes) host.rolled();
        if (isStaged) host.onDisk(host.forceNanos(), this::synced);
        else fetchIfAsked(After.NOTHING);
    }

    private void synced() throws IOException {
        work.sync();
        fetchIfAsked(After.SOMETHING);
    }

    private void fetchIfAsked(After before) {
        if (work.hasFetch()) host.onDisk(host.readNanos(), this::fetchNow);
        else turned(before);
    }

    private void fetchNow() throws IOException, JournalCorruptException {
        work.fetch();
        turned(After.SOMETHING);
    }

    /** What a turn did until now. */
    private enum After {
        NOTHING,
        SOMETHING
    }

    /** A turn that did something is followed by another; one that did nothing waits. */
    private void turned(After done) {
        isBusy = false;
        if (isWoken || done == After.SOMETHING) runNext();
    }

    @Override
    public void persisted(GroupId group, long ticket) {
        host.durable(group, ticket);
        host.mailboxes().post(group, new ReplicaInput.Persisted(ticket));
    }

    @Override
    public void fetched(GroupId group, long ticket, List<Entry> entries) {
        host.mailboxes().post(group, new ReplicaInput.Fetched(ticket, entries));
    }

    @Override
    public void backlog(GroupId group, SegmentBacklog backlog) {
        host.mailboxes().post(group, new ReplicaInput.JournalBacklog(backlog));
    }

    @Override
    public void spaceChanged(boolean hasRoom) {
        host.mailboxes().postAll(new ReplicaInput.JournalSpace(hasRoom));
    }

    /** The thread that prepares segments, as an actor. */
    private final class Preparing implements SegmentPreallocator {

        private Optional<SpareSegment> ready = Optional.empty();
        private boolean isFailing;

        @Override
        public void request() {
            host.onDisk(host.prepareNanos(), this::prepare);
        }

        @Override
        public Optional<SpareSegment> take() {
            Optional<SpareSegment> taken = ready;
            ready = Optional.empty();
            return taken;
        }

        @Override
        public boolean isFailing() {
            return isFailing;
        }

        private void prepare() {
            try {
                ready = Optional.of(journal.allocator().prepare());
                isFailing = false;
            } catch (IOException full) {
                isFailing = true;
                host.later(RETRY_NANOS, this::prepare);
            }
            wake();
        }
    }
}
