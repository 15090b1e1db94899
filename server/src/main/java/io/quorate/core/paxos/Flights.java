package io.quorate.core.paxos;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Entry;
import io.quorate.core.paxos.PaxosMessage.Accepted;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** The pipelining window of one acceptor: the batches of values in flight to it, and the slots that it has accepted in this ballot. */
final class Flights {

    private record Flight(Span slots, int bytes, boolean isRepeated) {}

    private final Seat seat;
    private final NodeId acceptor;
    private final Spans accepted = new Spans();

    /** In the order in which they were sent. */
    private final List<Flight> flying = new ArrayList<>();

    private final PriorityQueue<Span> lost =
            new PriorityQueue<>(Comparator.comparingLong(Span::first));
    private long sent;
    private long bytes;

    /** The retransmission deadline of the oldest batch. Later batches that arrive do not postpone it. */
    private long timeoutAtNanos;

    /**
     * After a timeout, one batch is sent at a time until one arrives. The link may only be slow.
     */
    private boolean isProbing;

    Flights(Seat seat, NodeId acceptor) {
        this.acceptor = acceptor;
        this.seat = seat;
    }

    long bytes() {
        return bytes;
    }

    /** The last slot up to which it has accepted all from this one on. */
    long acceptedFrom(long slot) {
        return accepted.reachFrom(slot);
    }

    /** Handles an acknowledgement. A batch that a later one has overtaken counts as lost, once. */
    void answered(Accepted answer) {
        for (Span span : answer.slots())
            accepted.add(Math.max(1, span.first()), Math.min(span.last(), sent));
        boolean isOvertaken = false;
        for (int i = flying.size() - 1; i >= 0; i--) {
            Flight flight = flying.get(i);
            long unlearned = Math.max(flight.slots().first(), answer.learned() + 1);
            if (accepted.reachFrom(unlearned) >= flight.slots().last()) {
                isOvertaken = true;
                isProbing = false;
            } else if (isOvertaken && !flight.isRepeated()) {
                lost.add(flight.slots());
            } else {
                continue;
            }
            bytes -= flying.remove(i).bytes();
            if (i == 0) restartTimer();
        }
        // A slow link is silent while it carries a batch. Only a response without it shows a loss.
        if (seat.hasCome(timeoutAtNanos)) loseAll();
    }

    void loseAll() {
        isProbing |= !flying.isEmpty();
        for (Flight flight : flying) lost.add(flight.slots());
        flying.clear();
        bytes = 0;
    }

    /** Removes the acceptances of chosen slots. */
    void look(long chosen) {
        accepted.forgetThrough(chosen);
    }

    /**
     * The next values to send, lost ones first; none if nothing may leave. A slot that is chosen
     * meanwhile is left out: the acceptor asks for it at its own pace.
     */
    List<Entry> depart(SlotWindow open, long chosen, long proposed) {
        if (isProbing && !flying.isEmpty()) return List.of();
        while (!lost.isEmpty()) {
            Span again = lost.remove();
            long first = accepted.reachFrom(Math.max(again.first(), chosen + 1)) + 1;
            List<Entry> values = open.values(first, again.last(), Long.MAX_VALUE);
            if (!values.isEmpty()) return fly(values);
        }
        long next = Math.max(sent, chosen) + 1;
        long room =
                Math.min(seat.bounds.flightBytesMax(), seat.memory.inflight().to(acceptor).room());
        if (next > proposed || bytes >= room || flying.size() >= seat.bounds.flightsMax())
            return List.of();
        return fly(open.values(next, proposed, Math.min(room, seat.bounds.messageBytesMax())));
    }

    private List<Entry> fly(List<Entry> values) {
        if (flying.isEmpty()) restartTimer();
        Span slots = Span.of(values);
        int size = 0;
        for (Entry value : values) size += value.bytes();
        flying.add(new Flight(slots, size, slots.last() <= sent));
        bytes += size;
        sent = Math.max(sent, slots.last());
        return values;
    }

    private void restartTimer() {
        timeoutAtNanos = seat.nowNanos() + PaxosConfig.RETRANSMIT_NANOS;
    }
}
