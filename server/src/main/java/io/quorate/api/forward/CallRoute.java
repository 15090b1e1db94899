package io.quorate.api.forward;

import io.grpc.ServerCallHandler;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Member;
import io.quorate.core.placement.ReplicaSet;

/**
 * Where a call is served. {@code api.Router} decides that, and {@link Forwarder} carries it out.
 *
 * @param <Q> the type of the call's requests
 * @param <A> the type of its responses
 */
public sealed interface CallRoute<Q, A> {

    /** A service of this node serves the call, such as {@code KvService.put} of one group. */
    record Local<Q, A>(ServerCallHandler<Q, A> service) implements CallRoute<Q, A> {}

    /** This node is a follower in the call's group, and only the leader can serve the call. */
    record Leader<Q, A>(GroupId group, Member leader) implements CallRoute<Q, A> {}

    /**
     * Only other nodes have replicas of the call's group, so the call goes to one of those nodes.
     *
     * @param isRead whether the call changes nothing, so that it may be repeated after any failure
     */
    record Replica<Q, A>(GroupId group, Member node, ReplicaSet replicas, boolean isRead)
            implements CallRoute<Q, A> {}

    /**
     * A header of the call names another member, so the call goes there. A client uses this header,
     * for example, to ask each member for its status.
     */
    record NamedMember<Q, A>(GroupId group, Member member) implements CallRoute<Q, A> {}

    /**
     * This node sends a part of the call to each group that it needs, usually the partitions of its
     * keys, and merges the answers.
     */
    record Split<Q, A>(ServerCallHandler<Q, A> merger) implements CallRoute<Q, A> {}
}
