package io.quorate.core.dynamo.api;

import io.quorate.core.NodeId;
import io.quorate.core.clock.ClockReading;

/** An input event of a {@code RingMachine}. */
public sealed interface RingInput {

    /**
     * The first input of each event loop iteration. {@code waitedNanos} is how long the iteration's
     * requests and messages may have been queued at this member.
     */
    record TurnBegins(ClockReading time, long waitedNanos) implements RingInput {}

    /** A client's call. It gets exactly one {@link RingEffect.Respond}, with the same ticket id. */
    record ClientRequest(long ticket, RingRequest call) implements RingInput {}

    record Received(NodeId from, RingEnvelope envelope) implements RingInput {}

    record ClusterChanged(ClusterUpdate update) implements RingInput {}

    record PeerConnected() implements RingInput {}

    /** A peer has closed its connection, or is suspected. */
    record PeerSuspected(NodeId peer) implements RingInput {}

    /** The oldest pending {@link RingEffect.Persist} is fsynced and visible in {@link RowStore}. */
    record Persisted() implements RingInput {}

    record JournalSpace(boolean hasSpace) implements RingInput {}

    record DiskStall(boolean isStalled) implements RingInput {}

    /** The node begins a graceful shutdown. */
    record Drain() implements RingInput {}

    /** The write-ahead log has lost entries. The replica durably records that this happened. */
    record JournalHole() implements RingInput {}

    /** The store holds only the readable rows of a damaged one. The replica records the loss. */
    record StoreSalvaged() implements RingInput {}

    /** The last input of an event loop iteration: runs due timers, and sends edits to the WAL. */
    record TurnEnds() implements RingInput {}
}
