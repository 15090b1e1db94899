package io.quorate.core.dynamo;

/** What a member can do for a ring. */
public enum Condition {
    /** A replica that counts toward R and W. */
    SERVING,
    /** A replica that is new or has lost writes. It counts once it has merged all other holders. */
    JOINING,
    /** A holder that has found a bad row, and checks all its rows before it joins again. */
    DAMAGED,
    /** A former replica, which only hands over what it has. */
    LEAVING,
    /** No replica. It passes requests on, and keeps hints. */
    OUTSIDE
}
