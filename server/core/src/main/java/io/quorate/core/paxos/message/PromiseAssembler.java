package io.quorate.core.paxos.message;

import io.quorate.core.paxos.message.PaxosMessage.Promise;
import io.quorate.core.paxos.slot.VoteRun;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** One acceptor's promise in phase 1, reassembled from its chunks. */
public final class PromiseAssembler {

    private final TreeMap<Long, VoteRun> runs = new TreeMap<>();
    private long next;
    private long learned;
    private boolean isComplete;

    public PromiseAssembler(long from) {
        next = from;
    }

    /** The first slot that no chunk has covered. */
    public long next() {
        return next;
    }

    public boolean isComplete() {
        return isComplete;
    }

    /** Adds a chunk if it is the next one, and says whether it was. */
    public boolean add(Promise chunk) {
        if (isComplete || chunk.from() != next) return false;
        learned = Math.max(learned, chunk.learned());
        runs.values().removeIf(run -> run.slots().last() <= learned);
        for (VoteRun run : chunk.runs()) runs.put(run.slots().first(), run);
        next = Math.max(next, highestSlot() + 1);
        isComplete = !chunk.hasMore();
        return true;
    }

    /**
     * Whether the promise is complete, and has all of the acceptor's votes above this slot. A
     * promise omits the slots that its acceptor knows to be chosen.
     */
    public boolean coversAllAbove(long slot) {
        return isComplete && learned <= slot;
    }

    /** The highest slot with a vote; 0 if there is none. */
    public long highestSlot() {
        return runs.isEmpty() ? 0 : runs.lastEntry().getValue().slots().last();
    }

    public Optional<VoteRun> runAt(long slot) {
        return Optional.ofNullable(runs.floorEntry(slot))
                .map(Map.Entry::getValue)
                .filter(run -> run.slots().last() >= slot);
    }
}
