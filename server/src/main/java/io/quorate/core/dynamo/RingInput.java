package io.quorate.core.dynamo;

import io.quorate.core.NodeId;

/** What can happen to a {@code QuorumMachine}. */
public sealed interface RingInput {

    /**
     * The first input of each turn.
     *
     * @param wallMillis the time since 1970
     * @param waitedNanos how long the turn's calls and messages may have waited at this member
     */
    record TurnBegins(long wallMillis, long waitedNanos) implements RingInput {}

    /** A client's call. Exactly one {@link RingEffect.Answer} with this ticket follows. */
    record Called(long ticket, Call call) implements RingInput {}

    record Received(NodeId from, Letter letter) implements RingInput {}

    record Told(Surroundings news) implements RingInput {}

    /** A peer has connected. */
    record Met() implements RingInput {}

    /** A peer has closed its connection, or is suspected. */
    record Doubted(NodeId peer) implements RingInput {}

    /** The oldest open {@link RingEffect.Keep} is synced, and {@link Rows} shows it from now on. */
    record Kept() implements RingInput {}

    /** Whether the journal has free space. */
    record Room(boolean isThere) implements RingInput {}

    /** Whether the disk hangs. */
    record DiskStall(boolean isStalled) implements RingInput {}

    /** The node begins a graceful shutdown. */
    record Drain() implements RingInput {}

    /** The journal has lost entries. The turn persists a record of that. */
    record JournalHole() implements RingInput {}

    /** The last input of each turn. Timers run, and the turn's edits go to the journal together. */
    record TurnEnds() implements RingInput {}
}
