package io.quorate.api;

import io.grpc.ServerServiceDefinition;
import io.quorate.api.forward.LeaderForwarder;

import java.util.List;
import java.util.Optional;

/** How one group or ring serves clients at this node. Runs on the event loop. */
public interface GroupCalls {

    /** Its services. The node refuses the methods that they lack. */
    List<ServerServiceDefinition> services();

    /** What forwards calls to its leader; empty for a ring, which has no leader. */
    Optional<LeaderForwarder> forwarder();

    /** The group or the node is stopping. Ends streams after their responses. */
    void stop();
}
