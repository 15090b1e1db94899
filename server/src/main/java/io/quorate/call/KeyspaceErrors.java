package io.quorate.call;

import io.grpc.StatusRuntimeException;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Rejection;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;
import io.quorate.v1.KeyspaceRoute;
import io.quorate.wire.GroupHeader;

public final class KeyspaceErrors {

    private KeyspaceErrors() {}

    static StatusRuntimeException of(Rejection.OfKeyspace objection) {
        return switch (objection) {
            case Rejection.UnknownKeyspace unknown ->
                    ApiError.KEYSPACE_NOT_FOUND.notDone(
                            "the keyspace was deleted (its number was " + unknown.keyspace() + ")");
            case Rejection.KeyspaceExists exists ->
                    ApiError.KEYSPACE_EXISTS.notDone(
                            "keyspace '" + exists.name() + "' already exists");
            case Rejection.TooManyKeyspaces keyspaces ->
                    ApiError.KEYSPACE_FULL.notDone(
                            "the cluster already has "
                                    + keyspaces.max()
                                    + " keyspaces, as many as it may");
            case Rejection.TooManyGroups groups ->
                    ApiError.KEYSPACE_FULL.notDone(
                            "the cluster already has "
                                    + groups.max()
                                    + " keyspaces outside group 1, as many as it may");
            case Rejection.KeyspaceFull(String name, KeyspaceLimits limits) ->
                    ApiError.KEYSPACE_FULL.notDone(
                            "keyspace '" + name + "' is full: it " + describeLimits(limits));
            case Rejection.ValueTooLarge value ->
                    ApiError.INVALID.notDone(
                            "the keyspace takes values of at most " + counted(value.max(), "byte"));
        };
    }

    private static String describeLimits(KeyspaceLimits limits) {
        String keys = counted(limits.keysMax(), "key");
        String bytes = counted(limits.bytesMax(), "byte");
        if (limits.bytesMax() == 0) return "takes no more than " + keys;
        if (limits.keysMax() == 0) return "takes no more than " + bytes;
        return "takes no more than " + keys + " and " + bytes;
    }

    private static String counted(long number, String noun) {
        return number == 1 ? "1 " + noun : number + " " + noun + "s";
    }

    /** The error that redirects a request from the metadata group to its keyspace's own group. */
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
        String where = "keyspace '" + name + "' lives in group " + group.value();
        return ApiError.UNSUPPORTED.exception(
                where + ": use a client that knows groups, or " + sendGroup(group),
                detail -> detail.setRoute(route));
    }

    private static String sendGroup(GroupId group) {
        return "send the metadata '"
                + GroupHeader.KEY.name()
                + ": "
                + group.value()
                + "'; not done";
    }

    /** The error for a write whose fencing token belongs to a lock in another group. */
    public static StatusRuntimeException fenceInOtherGroup() {
        return GrpcErrors.unsupported(
                "the lock of the fence is not in the group of the write: take the lock in the"
                        + " keyspace that it guards; not done");
    }

    public static StatusRuntimeException deleted() {
        return ApiError.KEYSPACE_NOT_FOUND.exception("the keyspace was deleted");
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
