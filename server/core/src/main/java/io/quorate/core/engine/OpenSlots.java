package io.quorate.core.engine;

/**
 * Counts a Paxos node's slots above its commit index. {@code accepted} counts the slots in which
 * the node has accepted a value. {@code missing} counts the empty slots below the highest accepted
 * slot.
 */
public record OpenSlots(long accepted, long missing) {

    /** No slots above the commit index. Raft always reports this, because its log has no gaps. */
    public static final OpenSlots NONE = new OpenSlots(0, 0);
}
