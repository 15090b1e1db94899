package io.quorate.simulation.check;

import io.quorate.core.NodeId;

/** The observed state of one node when its last turn ended. */
abstract class ObservedNode {

    final NodeId id;
    boolean isLeader;
    long term;
    long commit;
    long applied;

    /** Up to here the state machine had applied the log; what was given to it may be more. */
    long appliedInState;

    /** The ticket of the reads that came in the turn that is in progress; 0 for none. */
    long readsOfTurn;

    ObservedNode(NodeId id) {
        this.id = id;
    }
}
