package io.quorate.api.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.EventLoop;
import io.quorate.api.Dispatcher;
import io.quorate.api.Router;
import io.quorate.api.Router.EtcdRoute;
import io.quorate.auth.SelectedKeyspace;
import io.quorate.call.memory.ResponseBudget;
import io.quorate.core.SplitMix64;
import io.quorate.etcd.Etcd;

import java.util.UUID;

/**
 * The context of one etcd call on this node: the call's keyspace, the local replica that the call
 * uses, and where the call runs.
 *
 * @param first the local replica of consensus group 1, which stores the users
 * @param group the local replica of the keyspace's group; if this node does not serve that group,
 *     the local replica of group 1
 * @param route where the call runs, as decided by the {@link Router}
 */
record EtcdNode(
        EventLoop loop,
        Dispatcher dispatcher,
        EtcdApi.Membership membership,
        EtcdGroup first,
        EtcdGroup group,
        SelectedKeyspace keyspace,
        EtcdRoute route,
        ResponseBudget responses,
        long clusterId,
        long memberId,
        String version) {

    /**
     * A copy of this context for another keyspace. Each keyspace appears as a separate etcd
     * cluster, with its own cluster id.
     */
    EtcdNode in(SelectedKeyspace other, EtcdGroup group, EtcdRoute route) {
        long id = other.isDefault() ? clusterId : SplitMix64.mix(clusterId + other.id());
        return new EtcdNode(
                loop,
                dispatcher,
                membership,
                first,
                group,
                other,
                route,
                responses,
                id,
                memberId,
                version);
    }

    /**
     * Whether this node forwards the etcd call unchanged to a node that has a replica of the
     * keyspace, instead of translating the call into Quorate's API itself.
     */
    boolean forwards() {
        return route == EtcdRoute.REPLICA;
    }

    /** Whether this node has a replica of the keyspace's group. */
    boolean isLocal() {
        return group.id.equals(keyspace.group());
    }

    EtcdAvailability availability() {
        return group.availability();
    }

    /**
     * The numeric etcd id for a member's name. The id is never 0, which etcd uses for "no member".
     */
    static long memberId(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(UTF_8)).getMostSignificantBits();
    }

    /** The revision that this node has applied in the keyspace; 0 if it has no replica of it. */
    long revision() {
        return isLocal() ? group.state.revision() : 0;
    }

    Etcd.ResponseHeader header() {
        return header(revision());
    }

    /** A response header. Its revision is at least 1, because an empty etcd starts at 1. */
    Etcd.ResponseHeader header(long revision) {
        return Etcd.ResponseHeader.newBuilder()
                .setClusterId(clusterId)
                .setMemberId(memberId)
                .setRevision(Math.max(1, revision))
                .setRaftTerm(isLocal() ? group.engine.round() : 0)
                .build();
    }
}
