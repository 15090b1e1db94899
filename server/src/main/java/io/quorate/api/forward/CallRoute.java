package io.quorate.api.forward;

import io.grpc.ServerCallHandler;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Member;
import io.quorate.core.placement.ReplicaSet;

/**
 * Where a call is served. {@code api.Router} chooses the route, and {@link Forwarder} sends the
 * call along it.
 *
 * @param <Q> the type of the call's requests
 * @param <A> the type of its responses
 */
public sealed interface CallRoute<Q, A> {

    /**
     * A service on this node serves the call. For example, a put goes to the {@code KvService} of
     * the call's group.
     */
    record Local<Q, A>(ServerCallHandler<Q, A> service) implements CallRoute<Q, A> {}

    /** This node is a follower in the call's group, and only the leader can serve the call. */
    record Leader<Q, A>(GroupId group, Member leader) implements CallRoute<Q, A> {}

    /**
     * This node has no replica of the call's group, so the call goes to a node that has a replica.
     *
     * @param isRead whether the call changes nothing
     * @param isRepeatable whether the call is safe to retry after any failure; true for every read
     */
    record Replica<Q, A>(
            GroupId group, Member node, ReplicaSet replicas, boolean isRead, boolean isRepeatable)
            implements CallRoute<Q, A> {}

    /**
     * A header of the call names another member, so the call goes there. A client uses this header,
     * for example, to ask each member for its status.
     */
    record NamedMember<Q, A>(GroupId group, Member member) implements CallRoute<Q, A> {}

    /**
     * The call needs several groups, usually because its keys lie in several partitions. This node
     * sends each group its part of the call, and merges the answers.
     */
    record Split<Q, A>(ServerCallHandler<Q, A> merger) implements CallRoute<Q, A> {}
}
