package io.quorate.replica;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.Timed;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Queues and serves all reads of a replica, at every consistency level. Each is served as soon as its condition holds, and never before. Most
 * conditions hold once a read index that the engine has confirmed is applied. A session's read is also
 * served as soon as its floor is reached.
 */
final class Reads implements Timed {

    /** Gives access to the state. */
    interface Server {

        /** The replica's current position. */
        Standing standing();

        /** Serves a read. */
        void serve(ReadAnswer answer, Standing shown);

        /** Another member that has everything that was committed, if one is known. */
        Optional<NodeId> leader();
    }

    private static final Failure STALLED = new Failure.Overloaded("store");

    private final Server server;
    private final Observer observer;
    private final PendingReads pending = new PendingReads();
    private final FloorReads behind;
    private final Freshness freshness = new Freshness();
    private List<ReadAnswer> arrived = new ArrayList<>();
    private long lastTicket;

    Reads(Server server, Observer observer) {
        this.server = server;
        this.observer = observer;
        this.behind = new FloorReads(server, observer);
    }

    /** The number of waiting reads. Indexes that are confirmed on their behalf do not count. */
    int size() {
        return pending.size() - behind.rounds() + behind.size();
    }

    /** How many of them wait for their session's floor. */
    int sessionsWaiting() {
        return behind.size();
    }

    /** How many reads have had to wait for their session's floor. */
    long sessionWaits() {
        return behind.waits();
    }

    /** Serves a read if its condition holds. Otherwise the read waits. */
    void take(long nowNanos, Arrival.Reading reading) {
        switch (reading) {
            case Arrival.Read(Arrival.Level level, ReadAnswer answer) -> {
                switch (level) {
                    case LINEARIZABLE -> arrived.add(answer);
                    case EVENTUAL -> server.serve(answer, server.standing());
                }
            }
            case Arrival.ReadPast(long revision, ReadAnswer answer) ->
                    since(new SinceRead(revision, new PastRead(revision, answer)));
            case Arrival.ReadSince(long revision, ReadAnswer answer) ->
                    since(new SinceRead(revision, answer));
            case Arrival.ReadSession read -> behind.take(nowNanos, read);
            case Arrival.ReadBounded(long stalenessNanosMax, ReadAnswer answer) -> {
                OptionalLong staleness = freshness.stalenessNanos(nowNanos);
                boolean isFresh =
                        staleness.isPresent() && staleness.getAsLong() <= stalenessNanosMax;
                if (isFresh) {
                    server.serve(answer, server.standing().within(staleness.getAsLong()));
                } else {
                    arrived.add(new CurrentRead(answer));
                }
            }
        }
    }

    private void since(SinceRead read) {
        boolean isHere = server.standing().revision() >= read.revision();
        if (isHere) server.serve(read, server.standing());
        else arrived.add(read);
    }

    /** The ticket under which the engine should confirm a read index, if this turn's reads need one. */
    OptionalLong ask(long nowNanos) {
        behind.round().ifPresent(arrived::add);
        if (arrived.isEmpty()) return OptionalLong.empty();
        pending.asked(++lastTicket, nowNanos, arrived);
        arrived = new ArrayList<>();
        return OptionalLong.of(lastTicket);
    }

    void confirmed(long ticket, long index) {
        pending.confirmed(ticket, index);
    }

    void refused(long ticket, Failure failure) {
        observer.readsFailed(failure, pending.refused(ticket, failure));
    }

    /** Serves the reads whose conditions hold now that an index is applied. */
    void applied(long appliedIndex) {
        behind.reached();
        pending.serveApplied(
                appliedIndex,
                freshness::confirmed,
                answer -> server.serve(answer, server.standing()));
    }

    @Override
    public void tick(long nowNanos) {
        behind.expire(nowNanos);
        int late = pending.expire(nowNanos, STALLED);
        if (late > 0) observer.readsFailed(STALLED, late);
    }

    @Override
    public void arm(Alarm alarm) {
        behind.arm(alarm);
        pending.arm(alarm);
    }

    /** Fails all waiting reads, including those of this turn. */
    void refuseAll(Failure failure) {
        pending.refuseAll(failure);
        behind.refuseAll(failure);
        for (ReadAnswer answer : arrived) answer.failed(failure);
        arrived = new ArrayList<>();
    }
}
