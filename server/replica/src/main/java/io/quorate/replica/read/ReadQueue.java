package io.quorate.replica.read;

import io.quorate.core.Alarm;
import io.quorate.core.Timed;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaObserver;
import io.quorate.replica.api.ReplicaPosition;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiConsumer;

/**
 * Queues and serves all reads of a replica, at every consistency level. A read is served as soon as
 * its consistency requirement is met, usually when a confirmed read index is applied. A session
 * read is also served as soon as its floor (minimum revision) is reached.
 */
public final class ReadQueue implements Timed {

    private static final Failure STALLED = new Failure.Overloaded("store");

    private final ReadServer server;
    private final ReplicaObserver observer;
    private final PendingReads pending = new PendingReads();
    private final SessionReads sessions;
    private final LockedReads locked;

    private List<ReadCallback> arrived = new ArrayList<>();
    private long lastTicket;

    /**
     * The state contains every write that was acknowledged before this local monotonic time. When a
     * read index has been applied, this becomes the time at which this node requested that index.
     * Empty until then.
     */
    private OptionalLong freshAsOfNanos = OptionalLong.empty();

    public ReadQueue(ReadServer server, ReplicaObserver observer) {
        this.server = server;
        this.observer = observer;
        this.sessions = new SessionReads(server, observer);
        this.locked = new LockedReads(server, observer);
    }

    /**
     * The number of waiting client reads. Does not count the ReadIndex requests that the replica
     * makes internally for session reads.
     */
    public int size() {
        return pending.size() - sessions.rounds() + sessions.size() + locked.size();
    }

    /** Whether a read waits for a lock. If so, it must be retried after every change of locks. */
    public boolean awaitsUnlock() {
        return locked.size() > 0;
    }

    /** Serves the reads that were blocked by locks, if those locks are now released. */
    public void retryLocked() {
        locked.retry();
    }

    /** How many reads wait for their session's minimum revision. */
    public int sessionsWaiting() {
        return sessions.size();
    }

    /** How many reads have had to wait for their session's minimum revision since startup. */
    public long sessionWaits() {
        return sessions.waits();
    }

    /** Serves a read at once if its consistency level allows, and otherwise queues it. */
    public void submit(long nowNanos, ReplicaInput.ReadRequest request) {
        switch (request) {
            case ReplicaInput.Read(ReplicaInput.ReadLevel level, ReadCallback callback) -> {
                switch (level) {
                    case LINEARIZABLE -> arrived.add(callback);
                    case EVENTUAL -> server.serve(callback, server.position());
                }
            }
            case ReplicaInput.ReadAtRevision(long revision, ReadCallback callback) ->
                    readAtLeast(revision, new RevisionRead(revision, callback));
            case ReplicaInput.ReadAtLeast(long revision, ReadCallback callback) ->
                    readAtLeast(revision, callback);
            case ReplicaInput.ReadSession read -> sessions.submit(nowNanos, read);
            case ReplicaInput.ReadBounded read -> readBounded(nowNanos, read);
        }
    }

    /**
     * Serves a read that requires a minimum revision. If this node has not applied that revision,
     * the read waits like a linearizable one. If the revision is still missing after the wait, it
     * does not exist yet, and the read fails.
     */
    private void readAtLeast(long revision, ReadCallback callback) {
        if (server.position().revision() >= revision) {
            server.serve(callback, server.position());
            return;
        }
        BiConsumer<KeyValueMachine, ReplicaPosition> serve =
                (state, position) -> {
                    if (position.revision() >= revision) callback.serve(state, position);
                    else if (state.loading().isPresent())
                        callback.failed(new Failure.KeyspaceLoading());
                    else callback.failed(new Failure.FutureRevision(revision, position.revision()));
                };
        arrived.add(ReadCallback.of(serve, callback::failed));
    }

    /** Serves a read at once if the state is fresh enough, and otherwise as a linearizable read. */
    private void readBounded(long nowNanos, ReplicaInput.ReadBounded read) {
        ReadCallback callback = read.callback();
        long stalenessNanos = nowNanos - freshAsOfNanos.orElse(nowNanos);
        if (freshAsOfNanos.isPresent() && stalenessNanos <= read.stalenessNanosMax()) {
            server.serve(callback, server.position().withStaleness(stalenessNanos));
        } else {
            BiConsumer<KeyValueMachine, ReplicaPosition> serve =
                    (state, at) -> callback.serve(state, at.withStaleness(0));
            arrived.add(ReadCallback.of(serve, callback::failed));
        }
    }

    /**
     * Batches the reads of this event loop iteration. Returns the id of the ReadIndex request to
     * make for them; empty if there are no reads.
     */
    public OptionalLong requestReadIndex(long nowNanos) {
        sessions.nextRound().ifPresent(arrived::add);
        if (arrived.isEmpty()) return OptionalLong.empty();
        pending.requested(++lastTicket, nowNanos, arrived);
        arrived = new ArrayList<>();
        return OptionalLong.of(lastTicket);
    }

    public void confirmed(long ticket, long index) {
        pending.confirmed(ticket, index);
    }

    public void refused(long ticket, Failure failure) {
        observer.readsFailed(failure, pending.refused(ticket, failure));
    }

    /** Serves the reads that were waiting for the state to reach this applied index. */
    public void applied(long nowNanos, long appliedIndex) {
        sessions.serveReached();
        pending.serveApplied(
                appliedIndex, this::markFresh, callback -> locked.serve(nowNanos, callback));
    }

    private void markFresh(long asOfNanos) {
        if (freshAsOfNanos.isEmpty() || asOfNanos - freshAsOfNanos.getAsLong() > 0)
            freshAsOfNanos = OptionalLong.of(asOfNanos);
    }

    @Override
    public void tick(long nowNanos) {
        sessions.expire(nowNanos);
        locked.tick(nowNanos);
        int expired = pending.expire(nowNanos, STALLED);
        if (expired > 0) observer.readsFailed(STALLED, expired);
    }

    @Override
    public void arm(Alarm alarm) {
        sessions.arm(alarm);
        locked.arm(alarm);
        pending.arm(alarm);
    }

    /** Fails all waiting reads, including those that arrived in this event loop iteration. */
    public void refuseAll(Failure failure) {
        pending.refuseAll(failure);
        sessions.refuseAll(failure);
        locked.refuseAll(failure);
        for (ReadCallback callback : arrived) callback.failed(failure);
        arrived = new ArrayList<>();
    }

    /** A read at an already applied revision. It fails if this node has compacted that revision. */
    record RevisionRead(long revision, ReadCallback callback) implements ReadCallback {

        @Override
        public void serve(KeyValueMachine state, ReplicaPosition position) {
            long first = Math.max(state.compactedRevision(), state.jumps().readableFrom(revision));
            if (state.loading().isPresent()) callback.failed(new Failure.KeyspaceLoading());
            else if (revision >= first) callback.serve(state, position);
            else callback.failed(new Failure.Compacted(revision, first));
        }

        @Override
        public void failed(Failure failure) {
            callback.failed(failure);
        }
    }
}
