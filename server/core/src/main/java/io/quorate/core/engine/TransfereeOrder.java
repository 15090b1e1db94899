package io.quorate.core.engine;

import io.quorate.core.NodeId;

import java.util.Comparator;

/**
 * The order in which a leader chooses among equally good targets of a leadership transfer:
 * round-robin by id, starting after its last choice. Leadership thus reaches every node, even if
 * one target keeps transferring it back.
 */
public final class TransfereeOrder implements Comparator<NodeId> {

    private NodeId last;

    public TransfereeOrder(NodeId self) {
        this.last = self;
    }

    /** Records the transfer target that the leader chose. The next choice starts after it. */
    public void chose(NodeId transferee) {
        last = transferee;
    }

    @Override
    public int compare(NodeId one, NodeId other) {
        int byRound = Boolean.compare(one.compareTo(last) <= 0, other.compareTo(last) <= 0);
        return byRound != 0 ? byRound : one.compareTo(other);
    }
}
