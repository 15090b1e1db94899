package io.quorate.api;

import io.grpc.ServerServiceDefinition;
import io.quorate.api.forward.LeaderForwarder;

import java.util.List;
import java.util.Optional;

/** The gRPC services of one consensus group or ring at this node. Runs on the event loop. */
public interface GroupCalls {

    /** The group's gRPC services. The node refuses any method that is not among them. */
    List<ServerServiceDefinition> services();

    /** The forwarder of calls to the group's leader; empty for a ring, which has no leader. */
    Optional<LeaderForwarder> forwarder();

    /** Called when the group or node stops. Ends each stream after its pending responses. */
    void stop();
}
