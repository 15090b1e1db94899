package io.quorate.core.engine;

/**
 * Counts a Paxos node's slots above its commit index: those in which it has {@code accepted} a
 * value, and the empty ({@code missing}) ones below the last of these.
 */
public record OpenSlots(long accepted, long missing) {

    /** Both counts are 0. Raft always reports this, because its log has no gaps. */
    public static final OpenSlots NONE = new OpenSlots(0, 0);
}
