package io.quorate.core.engine;

import io.quorate.core.NodeId;

import java.util.Comparator;

/**
 * The order in which a leader chooses among equally good targets of a leadership transfer: by their
 * ids, beginning after the one that it has chosen last. So a leadership that some nodes cannot use
 * reaches all the others, even if one of those nodes can only transfer it back.
 */
public final class TransfereeOrder implements Comparator<NodeId> {

    private NodeId last;

    public TransfereeOrder(NodeId self) {
        this.last = self;
    }

    /** The leader has chosen this transferee itself. */
    public void chose(NodeId transferee) {
        last = transferee;
    }

    @Override
    public int compare(NodeId one, NodeId other) {
        int byRound = Boolean.compare(one.compareTo(last) <= 0, other.compareTo(last) <= 0);
        return byRound != 0 ? byRound : one.compareTo(other);
    }
}
