package io.quorate.replica;

import io.quorate.core.Alarm;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The proposed writes whose callers wait for a result. They are tracked by request number until the
 * engine assigns a log index, and by that index afterwards. They keep waiting after the leader
 * steps down, because the entry that is finally committed at that index decides their outcome.
 */
final class PendingWrites {

    /** How long writes keep waiting after the leader steps down: enough for several elections. */
    static final long TIMEOUT_NANOS = 2_000_000_000L;

    private static final Failure REPLACED =
            new Failure.OutcomeUnknown("another leader has replaced its entry in the log");

    private record Waiting(long term, WriteCallback callback, long untilNanos) {

        Waiting until(long nanos) {
            return new Waiting(term, callback, Math.min(untilNanos, nanos));
        }
    }

    private final Map<Long, WriteCallback> proposed = new LinkedHashMap<>();
    private final Map<Long, Waiting> byIndex = new LinkedHashMap<>();

    /** The earliest deadline of a pending write. Writes get deadlines when leadership ends. */
    private long dueNanos = Long.MAX_VALUE;

    int size() {
        return proposed.size() + byIndex.size();
    }

    void proposed(long request, WriteCallback callback) {
        proposed.put(request, callback);
    }

    void accepted(LogId first, List<Long> requests) {
        long index = first.index();
        for (long request : requests) {
            WriteCallback callback = proposed.remove(request);
            Waiting replaced =
                    byIndex.put(index, new Waiting(first.term(), callback, Long.MAX_VALUE));
            if (replaced != null) replaced.callback().failed(REPLACED);
            index++;
        }
    }

    void refused(List<Long> requests, Failure failure) {
        for (long request : requests) proposed.remove(request).failed(failure);
    }

    /** Called when this node stops leading. Starts a timeout for writes already in the log. */
    void leadershipEnded(long nowNanos) {
        if (byIndex.isEmpty()) return;
        long until = nowNanos + TIMEOUT_NANOS;
        byIndex.replaceAll((index, waiting) -> waiting.until(until));
        dueNanos = Math.min(dueNanos, until);
        for (Waiting waiting : byIndex.values()) waiting.callback().leadershipEnded();
    }

    /** Fails the writes that have timed out. Returns how many there were. */
    int expire(long nowNanos, Failure failure) {
        if (nowNanos < dueNanos) return 0;
        return end(waiting -> waiting.untilNanos() <= nowNanos, failure);
    }

    void arm(Alarm alarm) {
        if (dueNanos != Long.MAX_VALUE) alarm.at(dueNanos);
    }

    /** Fails the waiting writes that already have a log index. Returns how many there were. */
    int abandon(Failure failure) {
        return end(waiting -> true, failure);
    }

    private int end(Predicate<Waiting> which, Failure failure) {
        List<Waiting> ended = byIndex.values().stream().filter(which).toList();
        byIndex.values().removeIf(which);
        dueNanos = Long.MAX_VALUE;
        for (Waiting left : byIndex.values()) dueNanos = Math.min(dueNanos, left.untilNanos());
        for (Waiting waiting : ended) waiting.callback().failed(failure);
        return ended.size();
    }

    /**
     * Completes the write at an applied entry's index. If the entry is from another term, the write
     * was overwritten and never took effect, so it fails.
     */
    void applied(Entry entry, Outcome outcome, ReplicaPosition position) {
        if (byIndex.isEmpty()) return;
        Waiting waiting = byIndex.remove(entry.index());
        if (waiting == null) return;
        if (waiting.term() == entry.term()) {
            waiting.callback().done(outcome, position);
        } else {
            waiting.callback().failed(new Failure.NotLeader(Optional.empty()));
        }
    }
}
