package io.quorate.call;

import io.grpc.StatusRuntimeException;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;
import io.quorate.v1.KeyspaceRoute;
import io.quorate.wire.GroupHeader;

public final class KeyspaceErrors {

    private KeyspaceErrors() {}

    /** The error that redirects a request from group 1 to its keyspace's own group. */
    public static StatusRuntimeException inOtherGroup(KeyspaceLocation home) {
        return inOtherGroup(home, KeyspaceRoute.newBuilder());
    }

    /** The error that redirects a transaction to the group that must coordinate it. */
    public static StatusRuntimeException coordinatedBy(GroupId group, String keyspace) {
        var route = KeyspaceRoute.newBuilder().setKeyspace(keyspace).setGroup(group.value());
        return ApiError.UNSUPPORTED.exception(
                "group " + group.value() + " coordinates this transaction: " + sendGroup(group),
                detail -> detail.setRoute(route));
    }

    /**
     * Redirects a client to a keyspace's last known group, marked as unconfirmed. Used when no
     * majority is available to confirm the keyspace's location.
     */
    public static StatusRuntimeException lastKnownIn(KeyspaceLocation home) {
        return inOtherGroup(home, KeyspaceRoute.newBuilder().setUnconfirmed(true));
    }

    private static StatusRuntimeException inOtherGroup(
            KeyspaceLocation home, KeyspaceRoute.Builder route) {
        String name = home.keyspace().name();
        GroupId group = home.group();
        route.setKeyspace(name).setGroup(group.value()).setQuorum(home.ring().isPresent());
        home.partition()
                .map(WireKeys::partitioner)
                .ifPresent(partitioner -> route.setPartitioning(partitioner.toWire()));
        String where = "keyspace '" + name + "' lives in group " + group.value();
        return ApiError.UNSUPPORTED.exception(
                where + ": use a client that knows groups, or " + sendGroup(group),
                detail -> detail.setRoute(route));
    }

    private static String sendGroup(GroupId group) {
        String header = GroupHeader.KEY.name() + ": " + group.value();
        return "send the metadata '" + header + "'; not done";
    }

    /** The error for a write whose fencing token belongs to a lock in another group. */
    public static StatusRuntimeException fenceInOtherGroup() {
        return GrpcErrors.unsupported(
                "the lock of the fence is not in the group of the write: take the lock in the"
                        + " keyspace that it guards; not done");
    }

    public static StatusRuntimeException fenceInOtherPartition() {
        return ApiError.UNSUPPORTED.notDone(
                "the lock of the fence is not in the partition of the write: give"
                        + " both the same partition key");
    }

    /** The error for a feature that does not work across partitions. */
    public static StatusRuntimeException needsOneGroup(String what, String instead) {
        return ApiError.UNSUPPORTED.notDone(
                "each partition of the keyspace has revisions of its own, so "
                        + what
                        + " does not work across them: "
                        + instead);
    }

    /** The error for a client that chooses groups itself, and has named no keyspace. */
    public static StatusRuntimeException nameHome(String home) {
        return ApiError.INVALID.notDone(
                "the home of this user is the keyspace '"
                        + home
                        + "', and this client must name it, as with 'kvctl --keyspace "
                        + home
                        + "'");
    }

    public static StatusRuntimeException loading() {
        return ApiError.KEYSPACE_LOADING.notDone("the keyspace is loading");
    }

    public static StatusRuntimeException lost(KeyspaceLocation home) {
        String name = home.keyspace().name();
        String part =
                home.partition()
                        .map(partition -> "partition " + partition.index() + " of ")
                        .orElse("");
        return ApiError.KEYSPACE_LOST.notDone(
                part
                        + "keyspace '"
                        + name
                        + "' has lost all its replicas: begin it again, empty, with"
                        + " 'kvctl keyspace recover "
                        + name
                        + "', or delete the keyspace");
    }

    public static StatusRuntimeException deleted() {
        return ApiError.KEYSPACE_NOT_FOUND.exception("the keyspace was deleted");
    }

    /** The error for a watch or a range at a revision before its keyspace's creation. */
    public static StatusRuntimeException createdLater(long created, long asked) {
        return ApiError.KEYSPACE_NOT_FOUND.exception(
                ("the keyspace was created at revision %d, so revision %d may belong to a deleted"
                                + " keyspace of that name: read the keys again; not done")
                        .formatted(created, asked),
                detail -> detail.setCompactedRevision(created));
    }

    public static StatusRuntimeException notFound(String name) {
        return ApiError.KEYSPACE_NOT_FOUND.notDone("keyspace '" + name + "' does not exist");
    }

    /** The error for a feature that a quorum keyspace does not support. */
    public static StatusRuntimeException needsConsensus(String what) {
        return GrpcErrors.unsupported(
                "a quorum keyspace has no single order of writes, and so no "
                        + what
                        + ": use a consensus keyspace; not done");
    }

    /**
     * The error for a call that reaches a node which was removed from the cluster. It is a "no
     * leader" error, so clients try another member, as they do for a consensus keyspace.
     */
    public static StatusRuntimeException nodeRemoved() {
        return ApiError.NO_LEADER.notDone("this node was removed from the cluster");
    }
}
