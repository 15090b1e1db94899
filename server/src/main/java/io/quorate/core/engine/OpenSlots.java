package io.quorate.core.engine;

/**
 * Counts a Paxos node's slots above its commit index, where there may be gaps.
 *
 * @param accepted the number of slots in which it holds a value
 * @param missing the number of empty slots below the last accepted one
 */
public record OpenSlots(long accepted, long missing) {

    /** Both counts are 0. Raft always reports this, because its log has no gaps. */
    public static final OpenSlots NONE = new OpenSlots(0, 0);
}
