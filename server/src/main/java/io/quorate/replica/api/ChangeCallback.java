package io.quorate.replica.api;

import io.quorate.core.NodeId;

import java.util.Optional;

/**
 * The callback for a change of the membership or of the leader. The replica calls exactly one of
 * the two methods, once, on its loop.
 */
public interface ChangeCallback {

    /**
     * The change is certain. A leadership transfer is complete; a membership change is committed,
     * and this leader or a later one will complete it.
     *
     * @param leader the current leader
     */
    void done(ReplicaPosition position, Optional<NodeId> leader);

    /** The change was not done, or its outcome is unknown. The failure says which. */
    void failed(Failure failure);
}
