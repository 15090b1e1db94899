package io.quorate.simulation.check;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.simulation.client.Operation;
import io.quorate.simulation.model.CommittedHistory;

import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;

/**
 * Checks the order in which each node applies the writes of sessions, by operation and not by
 * revision. A write must follow those that its session had made or seen when it began (monotonic
 * writes, writes follow reads). The writes of an ordered client must follow their sequence numbers.
 */
public final class ApplyOrderCheck {

    private static final class Node {
        final BitSet done = new BitSet();
        final Map<Long, Long> lastSequences = new TreeMap<>();
    }

    private final CommittedHistory history;
    private final LongFunction<Operation> operations;
    private final Map<NodeId, Node> nodes = new TreeMap<>();

    public ApplyOrderCheck(CommittedHistory history, LongFunction<Operation> operations) {
        this.history = history;
        this.operations = operations;
    }

    /** A node begins with a state that has applied everything up to an index. */
    void beginsBehind(NodeId id, long index) {
        var node = new Node();
        nodes.put(id, node);
        for (var writes : history.writesUpTo(index)) {
            for (long write : writes) take(id, node, operations.apply(write));
        }
    }

    /** A node applies the entry that is next. */
    void applies(NodeId id, long index) {
        Node node = nodes.get(id);
        for (long write : history.writesAt(index)) {
            Operation operation = operations.apply(write);
            for (Operation before : operation.follows) {
                InvariantViolation.require(
                        node.done.get((int) before.number),
                        "monotonic writes or writes follow reads: session: %s applies %s without"
                                + " what it follows, %s",
                        id,
                        operation,
                        before);
            }
            take(id, node, operation);
        }
    }

    private static void take(NodeId id, Node node, Operation write) {
        node.done.set((int) write.number);
        if (write.numbered.isEmpty() || !write.numbered.get().by().isPromisedOrder()) return;
        long sequence = write.numbered.get().sequence();
        Long before = node.lastSequences.put(write.numbered.get().client(), sequence);
        InvariantViolation.require(
                before == null || before < sequence,
                "monotonic writes: session of an ordered client: %s applies %s after its sequence"
                        + " %d",
                id,
                write,
                before);
    }
}
