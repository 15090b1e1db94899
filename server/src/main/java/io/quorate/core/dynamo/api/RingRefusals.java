package io.quorate.core.dynamo.api;

/** The errors with which a ring refuses requests. */
public final class RingRefusals {

    public static final RingReply.Refused BEHIND =
            new RingReply.Refused(
                    RingReply.Reason.BEHIND,
                    "the replicas within reach lack writes that this session has seen");
    public static final RingReply.Refused LOST =
            new RingReply.Refused(
                    RingReply.Reason.FUTURE_FLOOR,
                    "this session depends on a write that was lost with a disk; begin a new one");
    public static final RingReply.Refused OVERLOADED =
            new RingReply.Refused(
                    RingReply.Reason.OVERLOADED, "too many requests wait for disks or replicas");
    public static final RingReply.Refused NO_SPACE =
            new RingReply.Refused(RingReply.Reason.NO_SPACE, "the replica's disk is full");
    public static final RingReply.Refused NOT_CONFIRMED =
            new RingReply.Refused(
                    RingReply.Reason.NOT_CONFIRMED,
                    "the replicas differ, and too few of them took the repair in time");
    public static final RingReply.Refused SIBLINGS_FULL =
            new RingReply.Refused(
                    RingReply.Reason.SIBLINGS_FULL,
                    "the key has no room for another sibling; get it, and put with its context");
    public static final RingReply.Refused NOT_SERVING =
            new RingReply.Refused(
                    RingReply.Reason.TOO_FEW_REPLICAS,
                    "no replica within reach serves this keyspace yet");

    public static final RingReply.Refused EXPIRED =
            new RingReply.Refused(
                    RingReply.Reason.TOO_FEW_REPLICAS,
                    "the write may have waited at this member until its time was over");
    public static final RingReply.Refused DISK_STALLED =
            new RingReply.Refused(RingReply.Reason.TOO_FEW_REPLICAS, "the replica's disk hangs");

    /** Internal signal that a read must restart under new quorums. No client receives it. */
    public static final RingReply.Refused ALTERED =
            new RingReply.Refused(
                    RingReply.Reason.NOT_CONFIRMED, "the keyspace's quorums have changed");

    public static final RingReply.Refused OVERFLOW =
            new RingReply.Refused(RingReply.Reason.OVERFLOW, "the sum does not fit into 64 bits");

    public static final RingReply.Refused KEYSPACE_FULL =
            new RingReply.Refused(
                    RingReply.Reason.KEYSPACE_FULL,
                    "the keyspace has reached its limit on keys or bytes");

    public static final RingReply.Refused FOREIGN_CONTEXT =
            invalid(
                    "a context of this key is from before a restore, and would hide this write;"
                            + " get the key again, or use another key if that does not help");

    private RingRefusals() {}

    public static RingReply.Refused tooFew(int available, int needed) {
        return new RingReply.Refused(
                RingReply.Reason.TOO_FEW_REPLICAS,
                "too few replicas: " + needed + " needed, " + available + " within reach");
    }

    public static RingReply.Refused invalid(String why) {
        return new RingReply.Refused(RingReply.Reason.INVALID, why);
    }

    public static RingReply.Refused unsupported(String why) {
        return new RingReply.Refused(RingReply.Reason.UNSUPPORTED, why);
    }
}
