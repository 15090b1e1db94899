package io.quorate.replica.api;

import io.quorate.core.NodeId;

import java.util.Optional;

/**
 * The callback for a change of the membership or of the leader. The replica calls exactly one of
 * the two methods, once, on its loop.
 */
public interface ChangeCallback {

    /**
     * The change succeeded: a leadership transfer is complete, or a membership change is committed
     * and will be completed by this leader or a later one.
     */
    void done(ReplicaPosition position, Optional<NodeId> leader);

    /** The membership or leader change was not done, or its outcome is unknown. */
    void failed(Failure failure);
}
