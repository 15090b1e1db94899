package io.quorate.core.paxos;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Entry;
import io.quorate.core.paxos.message.PaxosMessage.Accepted;
import io.quorate.core.paxos.slot.SlotRange;
import io.quorate.core.paxos.slot.SlotRangeSet;
import io.quorate.core.paxos.slot.SlotWindow;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * The pipelining window of one acceptor: the batches of values in flight to it, and the slots that
 * it has accepted in this ballot.
 */
final class Inflight {

    private record Batch(SlotRange slots, int bytes, boolean isRepeated) {}

    private final PaxosContext context;
    private final NodeId acceptor;
    private final SlotRangeSet accepted = new SlotRangeSet();

    /** The unacknowledged batches, in the order in which they were sent. */
    private final List<Batch> inflight = new ArrayList<>();

    private final PriorityQueue<SlotRange> lost =
            new PriorityQueue<>(Comparator.comparingLong(SlotRange::first));
    private long sent;
    private long bytes;

    /** When the oldest batch counts as lost. Acks of later batches do not postpone this time. */
    private long timeoutAtNanos;

    /** Set after a timeout, as the link may be slow: send single batches until one is accepted. */
    private boolean isProbing;

    Inflight(PaxosContext context, NodeId acceptor) {
        this.acceptor = acceptor;
        this.context = context;
    }

    long bytes() {
        return bytes;
    }

    /**
     * The last slot of the unbroken run of accepted slots that starts at {@code slot}. Returns
     * {@code slot - 1} if the acceptor has not accepted {@code slot}.
     */
    long acceptedFrom(long slot) {
        return accepted.contiguousThrough(slot);
    }

    /**
     * Handles an acknowledgement. An unacknowledged batch counts as lost once a later batch is
     * acknowledged, unless the unacknowledged batch is a retransmission.
     */
    void acknowledged(Accepted response) {
        for (SlotRange range : response.slots())
            accepted.add(Math.max(1, range.first()), Math.min(range.last(), sent));
        boolean isOvertaken = false;
        for (int i = inflight.size() - 1; i >= 0; i--) {
            Batch batch = inflight.get(i);
            long unlearned = Math.max(batch.slots().first(), response.learned() + 1);
            if (accepted.contiguousThrough(unlearned) >= batch.slots().last()) {
                isOvertaken = true;
                isProbing = false;
            } else if (isOvertaken && !batch.isRepeated()) {
                lost.add(batch.slots());
            } else {
                continue;
            }
            bytes -= inflight.remove(i).bytes();
            if (i == 0) restartTimer();
        }
        // Check the retransmission timeout only when a response arrives. A silent acceptor may just
        // have a slow link, and have lost nothing.
        if (context.isDue(timeoutAtNanos)) markAllLost();
    }

    void markAllLost() {
        isProbing |= !inflight.isEmpty();
        for (Batch batch : inflight) lost.add(batch.slots());
        inflight.clear();
        bytes = 0;
    }

    /** Frees memory by dropping this acceptor's acknowledgements of slots up to {@code chosen}. */
    void removeChosen(long chosen) {
        accepted.removeThrough(chosen);
    }

    /**
     * The next values for the acceptor, retransmissions first; empty if the in-flight window is
     * full. Chosen slots are skipped: the acceptor fetches those itself, at its own pace.
     */
    List<Entry> nextBatch(SlotWindow open, long chosen, long proposed) {
        if (isProbing && !inflight.isEmpty()) return List.of();
        while (!lost.isEmpty()) {
            SlotRange again = lost.remove();
            long first = accepted.contiguousThrough(Math.max(again.first(), chosen + 1)) + 1;
            List<Entry> values = open.values(first, again.last(), Long.MAX_VALUE);
            if (!values.isEmpty()) return track(values);
        }
        long next = Math.max(sent, chosen) + 1;
        long share = context.memory.inflight().to(acceptor).capacity();
        long capacity = Math.min(context.bounds.inflightBytesMax(), share);
        if (next > proposed
                || bytes >= capacity
                || inflight.size() >= context.bounds.inflightMessagesMax()) return List.of();
        return track(
                open.values(next, proposed, Math.min(capacity, context.bounds.messageBytesMax())));
    }

    private List<Entry> track(List<Entry> values) {
        if (inflight.isEmpty()) restartTimer();
        SlotRange slots = SlotRange.of(values);
        int size = 0;
        for (Entry value : values) size += value.bytes();
        inflight.add(new Batch(slots, size, slots.last() <= sent));
        bytes += size;
        sent = Math.max(sent, slots.last());
        return values;
    }

    private void restartTimer() {
        timeoutAtNanos = context.nowNanos() + PaxosConfig.RETRANSMIT_NANOS;
    }
}
