package io.quorate.core.raft;

/**
 * The AppendEntries messages with entries in flight to one follower, oldest first. This is the
 * window for pipelining, with limits on messages and bytes.
 */
final class Inflight {

    private final long[] lastIndexes;
    private final int[] sizes;
    private final int bytesMax;
    private int head;
    private int count;
    private long bytes;

    Inflight(int messagesMax, int bytesMax) {
        lastIndexes = new long[messagesMax];
        sizes = new int[messagesMax];
        this.bytesMax = bytesMax;
    }

    boolean isEmpty() {
        return count == 0;
    }

    /** Whether another message may be sent. One is always allowed if none is in flight. */
    boolean hasCapacity() {
        return count == 0 || (count < sizes.length && bytes < bytesMax);
    }

    long bytes() {
        return bytes;
    }

    void add(long lastIndex, int messageBytes) {
        int slot = (head + count) % sizes.length;
        lastIndexes[slot] = lastIndex;
        sizes[slot] = messageBytes;
        count++;
        bytes += messageBytes;
    }

    /** Removes the messages that the follower has acknowledged: those up to this index. */
    void freeThrough(long matchIndex) {
        while (count > 0 && lastIndexes[head] <= matchIndex) {
            bytes -= sizes[head];
            head = (head + 1) % sizes.length;
            count--;
        }
    }

    void clear() {
        head = 0;
        count = 0;
        bytes = 0;
    }
}
