package io.quorate.adapter.grpc.call;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.quorate.core.NodeId;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Objection;
import io.quorate.core.directory.Home;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.KeyspaceRoute;

/** Translates failures that concern keyspaces to gRPC statuses. */
public final class KeyspaceFailures {

    private KeyspaceFailures() {}

    /** Why the state machine refused a command. */
    static StatusRuntimeException of(Objection.OfKeyspace objection) {
        return switch (objection) {
            case Objection.UnknownKeyspace unknown ->
                    Failures.status(
                            Code.NOT_FOUND,
                            "the keyspace was deleted (its number was "
                                    + unknown.keyspace()
                                    + "); not done",
                            Failures.notDone(ErrorReason.KEYSPACE_NOT_FOUND));
            case Objection.KeyspaceExists exists ->
                    Failures.status(
                            Code.ALREADY_EXISTS,
                            "keyspace '" + exists.name() + "' already exists; not done",
                            Failures.notDone(ErrorReason.KEYSPACE_EXISTS));
            case Objection.TooManyKeyspaces keyspaces ->
                    Failures.status(
                            Code.RESOURCE_EXHAUSTED,
                            "the cluster already has "
                                    + keyspaces.max()
                                    + " keyspaces, as many as it may; not done",
                            Failures.notDone(ErrorReason.KEYSPACE_FULL));
            case Objection.TooManyGroups groups ->
                    Failures.status(
                            Code.RESOURCE_EXHAUSTED,
                            "the cluster already has "
                                    + groups.max()
                                    + " keyspaces outside group 1, as many as it may; not done",
                            Failures.notDone(ErrorReason.KEYSPACE_FULL));
            case Objection.KeyspaceFull(String name, KeyspaceLimits limits) ->
                    Failures.status(
                            Code.RESOURCE_EXHAUSTED,
                            "keyspace '" + name + "' is full: it " + takes(limits) + "; not done",
                            Failures.notDone(ErrorReason.KEYSPACE_FULL));
            case Objection.ValueTooLarge value ->
                    Failures.status(
                            Code.INVALID_ARGUMENT,
                            "the keyspace takes values of at most "
                                    + counted(value.max(), "byte")
                                    + "; not done",
                            Failures.notDone(ErrorReason.INVALID));
        };
    }

    private static String takes(KeyspaceLimits limits) {
        String keys = counted(limits.keysMax(), "key");
        String bytes = counted(limits.bytesMax(), "byte");
        if (limits.bytesMax() == 0) return "takes no more than " + keys;
        if (limits.keysMax() == 0) return "takes no more than " + bytes;
        return "takes no more than " + keys + " and " + bytes;
    }

    private static String counted(long number, String noun) {
        return number == 1 ? "1 " + noun : number + " " + noun + "s";
    }

    /** Why group 1 refuses a request for a keyspace that lives elsewhere. */
    public static StatusRuntimeException elsewhere(Home home) {
        return elsewhere(home, KeyspaceRoute.newBuilder());
    }

    /** The same, if no majority has confirmed that the keyspace still lives there. */
    public static StatusRuntimeException lastKnownIn(Home home) {
        return elsewhere(home, KeyspaceRoute.newBuilder().setUnconfirmed(true));
    }

    private static StatusRuntimeException elsewhere(Home home, KeyspaceRoute.Builder route) {
        String name = home.keyspace().name();
        int group = home.group().value();
        return Failures.status(
                Code.UNIMPLEMENTED,
                "keyspace '"
                        + name
                        + "' lives in group "
                        + group
                        + ": use a client that knows groups; not done",
                Failures.notDone(ErrorReason.UNSUPPORTED)
                        .setRoute(
                                route.setKeyspace(name)
                                        .setGroup(group)
                                        .setQuorum(home.ring().isPresent())));
    }

    /** Why a write fails whose fence is a lock of another group. */
    public static StatusRuntimeException fenceElsewhere() {
        return Failures.unsupported(
                "the lock of the fence is not in the group of the write: take the lock in the"
                        + " keyspace that it guards; not done");
    }

    /** Why a watch ended. */
    public static StatusRuntimeException deleted() {
        return Failures.status(
                Code.NOT_FOUND,
                "the keyspace was deleted",
                Failures.notDone(ErrorReason.KEYSPACE_NOT_FOUND));
    }

    /** Why a request failed that names an unknown keyspace. */
    public static StatusRuntimeException noSuch(String name) {
        return Failures.status(
                Code.NOT_FOUND,
                "keyspace '" + name + "' does not exist; not done",
                Failures.notDone(ErrorReason.KEYSPACE_NOT_FOUND));
    }

    /** Why a quorum keyspace refuses something. */
    public static StatusRuntimeException needsOneOrder(String what) {
        return Failures.unsupported(
                "a quorum keyspace has no single order of writes, and so no "
                        + what
                        + ": use a consensus keyspace; not done");
    }

    /** A member may not open enough files for another group or ring. */
    public static StatusRuntimeException beyondOpenFiles(NodeId member, int homesMax) {
        return Failures.status(
                Code.RESOURCE_EXHAUSTED,
                "member "
                        + member
                        + " may open files for only "
                        + counted(homesMax, "keyspace")
                        + " outside group 1: raise its limit (ulimit -n) and restart it; not done",
                Failures.notDone(ErrorReason.KEYSPACE_FULL));
    }
}
