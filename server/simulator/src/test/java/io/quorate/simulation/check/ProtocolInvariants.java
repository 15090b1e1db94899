package io.quorate.simulation.check;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.engine.RecoveredState;
import io.quorate.simulation.world.RequiredQuorums;

import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * The invariants of one engine, checked from outside. {@link Invariants} tells it what each node
 * does.
 */
interface ProtocolInvariants {

    List<? extends ObservedNode> nodes();

    /** Adds a replica, which gets the next index. */
    void add(NodeId id);

    RequiredQuorums electorate();

    /** A process begins with what it found. */
    void recovered(int node, RecoveredState found);

    /** An engine is about to be told something. */
    void input(int node, Engine engine, Input input);

    /** An engine asks for something, which is not done yet. */
    void effect(int node, Engine engine, Effect effect);

    /** The disk has everything of a node up to a ticket. */
    void durable(int node, long ticket);

    /** A message leaves: what it promises must survive a crash. */
    void onSend(int node, NodeId to, PeerMessage message);

    /** A fingerprint for each index that a node holds committed. All nodes must have the same. */
    LongUnaryOperator chains(int node);

    /** That fingerprint, of an entry that the node applies. */
    long chainOf(int node, Entry applied);

    /** Whether a crash would leave the committed entry at an index. */
    boolean isDurable(int node, long index);

    /** Whether a crash would leave a node the committed entry at an index, which has this chain. */
    boolean holdsCommitted(int node, long index, long chain);

    /** A node has come to lead. */
    void elected(int node);

    /** A node's commit index has grown. */
    void committed(int node);
}
