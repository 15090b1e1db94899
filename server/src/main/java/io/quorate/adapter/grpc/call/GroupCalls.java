package io.quorate.adapter.grpc.call;

import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;

import java.util.List;

/** How one group serves clients at this node. On the loop. */
public interface GroupCalls {

    /** Its services. The node refuses the methods that they lack. */
    List<ServerServiceDefinition> services();

    /** Sees the calls of clients before the services do, but not those that members forward. */
    List<ServerInterceptor> atClientPort();

    /** The group or the node is stopping. Ends streams after their responses. */
    void stop();
}
