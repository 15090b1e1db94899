package io.quorate.core.dynamo.api;

import io.quorate.core.NodeId;
import io.quorate.core.causal.RingChange;

import java.util.List;

/** An action that a quorum keyspace's state machine asks the node to carry out. */
public sealed interface RingEffect {

    /** Fsync the edits atomically, apply them, and then report {@link RingInput.Persisted}. */
    record Persist(List<StoreEdit> edits, RingMetadata metadata) implements RingEffect {}

    /** Send a message. It may be lost or reordered, but must not arrive twice. */
    record Send(NodeId to, RingEnvelope envelope) implements RingEffect {}

    record Respond(long ticket, RingReply reply) implements RingEffect {}

    /** Propose a change of the ring to the keyspace directory. */
    record Propose(RingChange change) implements RingEffect {}

    record Log(String text) implements RingEffect {}
}
