package io.quorate.core.paxos;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.paxos.message.PaxosMessage.Values;
import io.quorate.core.paxos.slot.SlotRange;
import io.quorate.core.paxos.slot.SlotWindow;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** Serves lagging nodes' catch-up requests from memory, else the journal, else a snapshot. */
final class CatchUpServer {

    /** The pause before retrying a failed snapshot transfer. The cause may be a full disk. */
    private static final long SNAPSHOT_RETRY_NANOS = 1_000_000_000;

    /** How many catch-up chunks fit into the limit on bytes in flight to one member. */
    private static final int CHUNKS_IN_FLIGHT = 8;

    private final PaxosContext context;
    private final Learner learner;
    private final SlotWindow open;
    private final TreeMap<Long, NodeId> fetches = new TreeMap<>();
    private final TreeSet<NodeId> snapshotsInFlight = new TreeSet<>();
    private final TreeMap<NodeId, Long> noSnapshotUntilNanos = new TreeMap<>();

    CatchUpServer(Roles roles) {
        context = roles.context();
        learner = roles.learner();
        open = roles.acceptor().open;
    }

    void receive(NodeId requester, SlotRange wanted) {
        long first = wanted.first();
        if (first > learner.learned()) {
            sendValues(requester, open.values(first, wanted.last(), chunkBytes()));
        } else if (first >= learner.chosen.first()) {
            sendValues(requester, learner.chosen.values(first, wanted.last(), chunkBytes()));
        } else if (first <= learner.superseded()) {
            sendSnapshot(requester);
        } else if (!fetches.containsValue(requester) && fetches.size() < Members.MEMBERS_MAX) {
            long last = Math.min(wanted.last(), learner.written());
            fetches.put(context.fetch(first, last, chunkBytes()), requester);
        }
    }

    private int chunkBytes() {
        return Math.max(
                context.bounds.messageBytesMax(),
                context.bounds.inflightBytesMax() / CHUNKS_IN_FLIGHT);
    }

    void fetched(long ticket, List<Entry> values) {
        NodeId requester = fetches.remove(ticket);
        if (requester == null) return;
        if (values.isEmpty()) sendSnapshot(requester);
        else sendValues(requester, values);
    }

    private void sendValues(NodeId requester, List<Entry> values) {
        context.send(requester, new Values(learner.learned(), values));
    }

    private void sendSnapshot(NodeId requester) {
        noSnapshotUntilNanos.values().removeIf(context::isDue);
        if (learner.members().find(requester).isEmpty()
                || noSnapshotUntilNanos.containsKey(requester)) return;
        if (snapshotsInFlight.add(requester)) context.emit(new Effect.SendSnapshot(requester));
    }

    /**
     * Records the end of a snapshot transfer. The requester gets no new snapshot for a short time,
     * so that its outdated catch-up requests do not start another transfer.
     */
    void snapshotEnded(NodeId requester, Optional<LogId> base) {
        if (!snapshotsInFlight.remove(requester)) return;
        long pause = base.isPresent() ? context.config.heartbeatNanos() : SNAPSHOT_RETRY_NANOS;
        noSnapshotUntilNanos.put(requester, context.nowNanos() + pause);
    }
}
