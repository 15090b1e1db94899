package io.quorate.core.engine;

import io.quorate.core.NodeId;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The data directory ids ("incarnations") of this node and of each node that has connected to it.
 * The leader records new ones in the replicated membership. So every member can tell when a node
 * returns with a wiped disk, even if it has never met that node before.
 */
public final class Incarnations {

    /** The most nodes whose ids are remembered: the member limit, plus as many that may join. */
    static final int NODES_MAX = 2 * Members.MEMBERS_MAX;

    private final TreeMap<NodeId, Long> met = new TreeMap<>();

    /** The last membership that had all known ids. A leader asks in each turn, so this is kept. */
    private Members complete = Members.NONE;

    /**
     * Records a node's data directory id. If the table is full, drops the ids of non-members. That
     * is safe, because a node reports its id again if it later becomes a member.
     */
    public void met(NodeId node, long incarnation, Members members) {
        if (met.size() >= NODES_MAX) met.keySet().retainAll(members.ids());
        met.put(node, incarnation);
        complete = Members.NONE;
    }

    /** Whether a membership lacks an id that is known here. */
    @SuppressWarnings("ReferenceEquality") // An unchanged membership stays the same object.
    public boolean areMissingIn(Members members) {
        if (members != complete && members.withIncarnations(met) == members) complete = members;
        return members != complete;
    }

    public SortedMap<NodeId, Long> all() {
        return Collections.unmodifiableSortedMap(met);
    }
}
