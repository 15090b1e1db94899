package io.quorate.api.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.EventLoop;
import io.quorate.api.Dispatcher;
import io.quorate.auth.RightsSync;
import io.quorate.call.memory.ResponseBudget;
import io.quorate.etcd.Etcd;

import java.util.UUID;

/**
 * The state that all etcd API calls on this node share. {@code first} is the metadata group, which
 * also stores the default keyspace.
 */
record EtcdNode(
        EventLoop loop,
        Dispatcher dispatcher,
        EtcdApi.FirstGroup first,
        RightsSync sync,
        EtcdAvailability availability,
        ResponseBudget responses,
        long clusterId,
        long memberId,
        String version) {

    /** The numeric etcd id for a member's name. It is never 0, which means none. */
    static long memberId(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(UTF_8)).getMostSignificantBits();
    }

    /** The revision that this node has applied. */
    long revision() {
        return first.state().revision();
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
                .setRaftTerm(first.engine().round())
                .build();
    }
}
