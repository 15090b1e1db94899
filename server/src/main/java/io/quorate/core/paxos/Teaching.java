package io.quorate.core.paxos;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.paxos.PaxosMessage.Values;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** Serves the catch-up requests of lagging nodes: from memory, else from the journal, else with a snapshot. */
final class Teaching {

    /** How long to wait after a snapshot has failed, because one of the disks may be full. */
    private static final long SNAPSHOT_RETRY_NANOS = 1_000_000_000;

    /** A response holds the in-flight limit of a member divided by this. */
    private static final int PIECES_IN_FLIGHT = 8;

    private final Seat seat;
    private final Learner learner;
    private final SlotWindow open;
    private final TreeMap<Long, NodeId> fetches = new TreeMap<>();
    private final TreeSet<NodeId> gettingSnapshots = new TreeSet<>();
    private final TreeMap<NodeId, Long> noSnapshotUntilNanos = new TreeMap<>();

    Teaching(Roles roles) {
        seat = roles.seat();
        learner = roles.learner();
        open = roles.acceptor().open;
    }

    void receive(NodeId pupil, Span wanted) {
        long first = wanted.first();
        if (first > learner.learned()) {
            teach(pupil, open.values(first, wanted.last(), pieceBytes()));
        } else if (first >= learner.chosen.first()) {
            teach(pupil, learner.chosen.values(first, wanted.last(), pieceBytes()));
        } else if (first <= learner.superseded()) {
            sendSnapshot(pupil);
        } else if (!fetches.containsValue(pupil) && fetches.size() < Members.MEMBERS_MAX) {
            long last = Math.min(wanted.last(), learner.written());
            fetches.put(seat.fetch(first, last, pieceBytes()), pupil);
        }
    }

    private int pieceBytes() {
        return Math.max(
                seat.bounds.messageBytesMax(), seat.bounds.flightBytesMax() / PIECES_IN_FLIGHT);
    }

    void fetched(long ticket, List<Entry> values) {
        NodeId pupil = fetches.remove(ticket);
        if (pupil == null) return;
        if (values.isEmpty()) sendSnapshot(pupil);
        else teach(pupil, values);
    }

    private void teach(NodeId pupil, List<Entry> values) {
        seat.send(pupil, new Values(learner.learned(), values));
    }

    private void sendSnapshot(NodeId pupil) {
        noSnapshotUntilNanos.values().removeIf(seat::hasCome);
        if (learner.members().find(pupil).isEmpty() || noSnapshotUntilNanos.containsKey(pupil))
            return;
        if (gettingSnapshots.add(pupil)) seat.emit(new Effect.SendSnapshot(pupil));
    }

    /** Requests from before the end of a snapshot may still arrive, and must not begin another. */
    void snapshotEnded(NodeId pupil, Optional<LogId> base) {
        if (!gettingSnapshots.remove(pupil)) return;
        long pause = base.isPresent() ? seat.config.heartbeatNanos() : SNAPSHOT_RETRY_NANOS;
        noSnapshotUntilNanos.put(pupil, seat.nowNanos() + pause);
    }
}
