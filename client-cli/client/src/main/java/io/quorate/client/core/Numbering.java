package io.quorate.client.core;

import java.util.OptionalLong;
import java.util.TreeSet;

/**
 * The sequence numbers of one registered client's writes, from 1. Each write also names the lowest
 * number that has no response yet. Not thread-safe.
 */
public final class Numbering {

    /** How many writes may be unanswered, because the servers keep only so many outcomes. */
    public static final int UNANSWERED_MAX = 1_024;

    private final TreeSet<Long> unanswered = new TreeSet<>();
    private long last;

    /** The next sequence number; empty if it is too far above the lowest unanswered one. */
    public OptionalLong next() {
        long next = last + 1;
        if (!unanswered.isEmpty() && next - unanswered.first() >= UNANSWERED_MAX) {
            return OptionalLong.empty();
        }
        last = next;
        unanswered.add(next);
        return OptionalLong.of(next);
    }

    /** The lowest sequence number without a response; the next unused one if all have responses. */
    public long lowestUnanswered() {
        return unanswered.isEmpty() ? last + 1 : unanswered.first();
    }

    /** Marks a write as answered: the caller knows its outcome and will not retry it. */
    public void ended(long sequence) {
        unanswered.remove(sequence);
    }
}
