package io.quorate.core.dynamo;

/** The errors with which a ring refuses requests. */
final class Refusals {

    static final Reply.Refused BEHIND =
            new Reply.Refused(
                    Reply.Reason.BEHIND,
                    "the replicas within reach lack writes that this session has seen");
    static final Reply.Refused LOST =
            new Reply.Refused(
                    Reply.Reason.FUTURE_FLOOR,
                    "this session depends on a write that was lost with a disk; begin a new one");
    static final Reply.Refused OVERLOADED =
            new Reply.Refused(
                    Reply.Reason.OVERLOADED, "too many requests wait for disks or replicas");
    static final Reply.Refused NO_SPACE =
            new Reply.Refused(Reply.Reason.NO_SPACE, "the replica's disk is full");
    static final Reply.Refused NOT_CONFIRMED =
            new Reply.Refused(
                    Reply.Reason.NOT_CONFIRMED,
                    "the replicas differ, and too few of them took the repair in time");
    static final Reply.Refused SIBLINGS_FULL =
            new Reply.Refused(
                    Reply.Reason.SIBLINGS_FULL,
                    "the key has no room for another sibling; get it, and put with its context");
    static final Reply.Refused NOT_SERVING =
            new Reply.Refused(
                    Reply.Reason.TOO_FEW_REPLICAS,
                    "no replica within reach serves this keyspace yet");

    static final Reply.Refused EXPIRED =
            new Reply.Refused(
                    Reply.Reason.TOO_FEW_REPLICAS,
                    "the write may have waited at this member until its time was over");
    static final Reply.Refused DISK_STALLED =
            new Reply.Refused(Reply.Reason.TOO_FEW_REPLICAS, "the replica's disk hangs");

    private Refusals() {}

    static Reply.Refused tooFew(int available, int needed) {
        return new Reply.Refused(
                Reply.Reason.TOO_FEW_REPLICAS,
                "too few replicas: " + needed + " needed, " + available + " within reach");
    }

    static Reply.Refused invalid(String why) {
        return new Reply.Refused(Reply.Reason.INVALID, why);
    }
}
