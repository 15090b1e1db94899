package io.quorate.core.dynamo.api;

import io.quorate.core.NodeId;
import io.quorate.core.clock.ClockReading;

/** What can happen to a {@code RingMachine}. */
public sealed interface RingInput {

    /**
     * The first input of each turn.
     *
     * @param waitedNanos how long the turn's calls and messages may have waited at this member
     */
    record TurnBegins(ClockReading time, long waitedNanos) implements RingInput {}

    /** A client's call. Exactly one {@link RingEffect.Respond} with this ticket follows. */
    record ClientRequest(long ticket, RingRequest call) implements RingInput {}

    record Received(NodeId from, RingEnvelope envelope) implements RingInput {}

    record ClusterChanged(ClusterUpdate update) implements RingInput {}

    /** A peer has connected. */
    record PeerConnected() implements RingInput {}

    /** A peer has closed its connection, or is suspected. */
    record PeerSuspected(NodeId peer) implements RingInput {}

    /**
     * The oldest open {@link RingEffect.Persist} is synced, and {@link RowStore} shows it from now
     * on.
     */
    record Persisted() implements RingInput {}

    /** Whether the journal has free space. */
    record JournalSpace(boolean hasSpace) implements RingInput {}

    /** Whether the disk hangs. */
    record DiskStall(boolean isStalled) implements RingInput {}

    /** The node begins a graceful shutdown. */
    record Drain() implements RingInput {}

    /** The journal has lost entries. The turn persists a record of that. */
    record JournalHole() implements RingInput {}

    /** The last input of each turn. Timers run, and the turn's edits go to the journal together. */
    record TurnEnds() implements RingInput {}
}
