package io.quorate.core.dynamo;

import io.quorate.core.NodeId;

/** What can happen to a {@link QuorumMachine}. */
public sealed interface RingInput {

    /** The first input of each turn, with the milliseconds since 1970. */
    record TurnBegins(long wallMillis) implements RingInput {}

    /** A client's call. Exactly one {@link RingEffect.Answer} with this ticket follows. */
    record Called(long ticket, Call call) implements RingInput {}

    record Received(NodeId from, Letter letter) implements RingInput {}

    record Told(Surroundings news) implements RingInput {}

    /** A peer has connected. */
    record Met() implements RingInput {}

    /** A peer has closed its connection, or is suspected. */
    record Doubted(NodeId peer) implements RingInput {}

    /** The oldest open {@link RingEffect.Keep} is forced, and {@link Rows} shows it from now on. */
    record Kept() implements RingInput {}

    /** Whether the journal has room. */
    record Room(boolean isThere) implements RingInput {}

    /** The journal has lost entries. The turn keeps something that remembers it. */
    record JournalHole() implements RingInput {}

    /** The last input of each turn. Timers run, and the turn's edits go to the journal together. */
    record TurnEnds() implements RingInput {}
}
