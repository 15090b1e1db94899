package io.quorate.core.paxos;

import io.quorate.core.paxos.PaxosMessage.Promise;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** One acceptor's promise in phase 1, reassembled from its chunks. */
final class Report {

    private final TreeMap<Long, Run> runs = new TreeMap<>();
    private long next;
    private long learned;
    private boolean isComplete;

    Report(long from) {
        next = from;
    }

    /** The first slot that no chunk has covered. */
    long next() {
        return next;
    }

    boolean isComplete() {
        return isComplete;
    }

    /** Adds a chunk if it is the next one, and says whether it was. */
    boolean add(Promise piece) {
        if (isComplete || piece.from() != next) return false;
        learned = Math.max(learned, piece.learned());
        runs.values().removeIf(run -> run.slots().last() <= learned);
        for (Run run : piece.runs()) runs.put(run.slots().first(), run);
        next = Math.max(next, top() + 1);
        isComplete = !piece.hasMore();
        return true;
    }

    /** Whether it names all the acceptor's votes above a slot. It names none for learned slots. */
    boolean coversAllAbove(long slot) {
        return isComplete && learned <= slot;
    }

    /** The highest slot with a vote; 0 if there is none. */
    long top() {
        return runs.isEmpty() ? 0 : runs.lastEntry().getValue().slots().last();
    }

    Optional<Run> runAt(long slot) {
        return Optional.ofNullable(runs.floorEntry(slot))
                .map(Map.Entry::getValue)
                .filter(run -> run.slots().last() >= slot);
    }
}
