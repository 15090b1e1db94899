package io.quorate.api;

import io.grpc.Metadata;
import io.quorate.api.MethodSpec.Target;
import io.quorate.call.GrpcErrors;
import io.quorate.core.engine.GroupId;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.RequestContext;
import io.quorate.wire.ClusterHeader;
import io.quorate.wire.GroupHeader;
import io.quorate.wire.RedirectHeader;

import java.util.List;

/**
 * Determines from a call's headers who chooses the consensus group that serves the call: the client
 * or the server. Released clients depend on these rules, so the rules must not change.
 */
final class RoutingHeaders {

    /**
     * The list of keyspace names for a request that names no keyspace. The empty name stands for
     * the default keyspace, which is always in consensus group 1.
     */
    private static final List<String> ONLY_DEFAULT = List.of("");

    private RoutingHeaders() {}

    /** The group that the headers name, by default 1. Throws a gRPC error for an invalid number. */
    static GroupId group(Metadata headers) {
        try {
            return namesGroup(headers)
                    ? new GroupId(Integer.parseInt(headers.get(GroupHeader.KEY)))
                    : GroupId.FIRST;
        } catch (IllegalArgumentException noNumber) {
            throw GrpcErrors.invalid("the header quorate-group is no number from 1 to 2^31 - 1");
        }
    }

    /** Whether the client chooses the group itself, as the Java client does. */
    static boolean isRoutedByClient(Metadata headers) {
        return namesGroup(headers) || RedirectHeader.isIn(headers) || mayBeJavaClient(headers);
    }

    /**
     * Returns the keyspaces that a request names, so that this node can route the request to their
     * group. Returns {@code Target.NONE} if the request is not routed by keyspace, for example
     * because the client chose the group.
     */
    static <Q> Target targetOf(MethodSpec<Q> spec, Q request, Metadata headers) {
        if (spec.target().isEmpty() || RedirectHeader.isIn(headers) || namesGroup(headers))
            return Target.NONE;
        Target target = spec.target().get().apply(request);
        if (target.keyspaces().equals(ONLY_DEFAULT)) return Target.NONE;
        RequestContext context = target.context();
        boolean isInSession =
                context.getLevel() == ConsistencyLevel.SESSION
                        || !context.getSessionToken().isEmpty();
        // Two kinds of request go to the default group (group 1), whatever their keyspace:
        // 1. An exactly-once write, because its client id is valid in only one group.
        // 2. A request in a session, unless its group header asks for automatic routing. The Java
        //    client 0.1.0 assumes that all revisions of a session come from group 1.
        // If the keyspace is in another group, group 1 returns an error that tells the client which
        // header to set.
        if (context.getClientId() != 0 || (isInSession && !isAuto(headers))) return Target.NONE;
        // If the Java client names a quorum (leaderless) keyspace, send the request to group 1,
        // although the keyspace is not there. Group 1 returns an error that tells the client that
        // this is a quorum keyspace. Until the client has seen that error, it omits the quorum
        // options and version vectors that the keyspace requires.
        return mayBeJavaClient(headers) ? target.neverRing() : target;
    }

    private static boolean namesGroup(Metadata headers) {
        return headers.containsKey(GroupHeader.KEY) && !isAuto(headers);
    }

    /**
     * Whether the call may come from the Java client. That client always sends the cluster id
     * header, and never asks for automatic routing.
     */
    private static boolean mayBeJavaClient(Metadata headers) {
        return headers.containsKey(ClusterHeader.KEY) && !isAuto(headers);
    }

    private static boolean isAuto(Metadata headers) {
        return GroupHeader.AUTO.equals(headers.get(GroupHeader.KEY));
    }
}
