package io.quorate.core.dynamo.api;

import io.quorate.core.dynamo.api.RingReply.Reason;
import io.quorate.core.dynamo.api.RingReply.Refused;

/** The errors with which a ring refuses requests. */
public final class RingRefusals {

    public static final Refused BEHIND =
            new Refused(
                    Reason.BEHIND,
                    "the replicas within reach lack writes that this session has seen");
    public static final Refused LOST =
            new Refused(
                    Reason.FUTURE_FLOOR,
                    "this session depends on a write that was lost with a disk; begin a new one");
    public static final Refused OVERLOADED =
            new Refused(Reason.OVERLOADED, "too many requests wait for disks or replicas");
    public static final Refused NO_SPACE =
            new Refused(Reason.NO_SPACE, "the replica's disk is full");
    public static final Refused NOT_CONFIRMED =
            new Refused(
                    Reason.NOT_CONFIRMED,
                    "the replicas differ, and too few of them took the repair in time");
    public static final Refused SIBLINGS_FULL =
            new Refused(
                    Reason.SIBLINGS_FULL,
                    "the key has no room for another sibling; get it, and put with its context");
    public static final Refused NOT_SERVING =
            new Refused(
                    Reason.TOO_FEW_REPLICAS, "no replica within reach serves this keyspace yet");
    public static final Refused INCOMPLETE =
            new Refused(
                    Reason.TOO_FEW_REPLICAS,
                    "every replica of this keyspace has lost data: go on with the keys that are"
                            + " left by 'kvctl keyspace recover', or restore a backup");

    public static final Refused EXPIRED =
            new Refused(
                    Reason.TOO_FEW_REPLICAS,
                    "the write may have waited at this member until its time was over");
    public static final Refused DISK_STALLED =
            new Refused(Reason.TOO_FEW_REPLICAS, "the replica's disk hangs");

    /** Internal signal that a read must restart under new quorums. No client receives it. */
    public static final Refused ALTERED =
            new Refused(Reason.NOT_CONFIRMED, "the keyspace's quorums have changed");

    public static final Refused OVERFLOW =
            new Refused(Reason.OVERFLOW, "the sum does not fit into 64 bits");

    public static final Refused KEYSPACE_FULL =
            new Refused(
                    Reason.KEYSPACE_FULL, "the keyspace has reached its limit on keys or bytes");

    public static final Refused FOREIGN_CONTEXT =
            invalid(
                    "a context of this key is from before a restore, and would hide this write;"
                            + " get the key again, or use another key if that does not help");

    private RingRefusals() {}

    public static Refused tooFew(int available, int needed) {
        return new Refused(
                Reason.TOO_FEW_REPLICAS,
                "too few replicas: " + needed + " needed, " + available + " within reach");
    }

    public static Refused invalid(String why) {
        return new Refused(Reason.INVALID, why);
    }

    public static Refused unsupported(String why) {
        return new Refused(Reason.UNSUPPORTED, why);
    }
}
