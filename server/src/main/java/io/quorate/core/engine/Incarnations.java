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

    /**
     * Records a node's data directory id. If the table is full, drops the ids of non-members. That
     * is safe, because a node reports its id again if it later becomes a member.
     */
    public void met(NodeId node, long incarnation, Members members) {
        if (met.size() >= NODES_MAX) met.keySet().retainAll(members.ids());
        met.put(node, incarnation);
    }

    public SortedMap<NodeId, Long> all() {
        return Collections.unmodifiableSortedMap(met);
    }
}
