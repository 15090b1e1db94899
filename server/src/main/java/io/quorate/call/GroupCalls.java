package io.quorate.call;

import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;

import java.util.List;

/** The services and interceptors of one group at this node. Used on the event loop. */
public interface GroupCalls {

    /** The group's services. The node refuses any method that they lack. */
    List<ServerServiceDefinition> services();

    /** The interceptors for clients' calls. Calls that members forward bypass them. */
    List<ServerInterceptor> atClientPort();

    /** Stops the services, as the group or node stops. Streams end after their responses. */
    void stop();
}
