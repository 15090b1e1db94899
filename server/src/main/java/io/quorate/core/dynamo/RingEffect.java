package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.RingChange;

import java.util.List;

/** What a {@code QuorumMachine} asks of its driver. */
public sealed interface RingEffect {

    /** Fsync these together, then apply them, and then report {@link RingInput.Kept}. */
    record Keep(List<Edit> edits, Ledger ledger) implements RingEffect {}

    /** A message may be lost or overtaken, but must not arrive twice. */
    record Send(NodeId to, Letter letter) implements RingEffect {}

    record Answer(long ticket, Reply reply) implements RingEffect {}

    /** Ask the directory for a change. */
    record Propose(RingChange change) implements RingEffect {}

    /** Write a line to the operator's log. */
    record Note(String sentence) implements RingEffect {}
}
