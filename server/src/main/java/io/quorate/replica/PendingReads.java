package io.quorate.replica;

import io.quorate.core.Alarm;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The linearizable reads that wait. First they wait by ticket until the engine has confirmed a read index, and then by that index until the state machine has applied it.
 */
final class PendingReads {

    /**
     * How long a read may wait in all until its index is applied, which is about as long as callers
     * wait. If the store is stalled for longer, no caller is left, and the read only takes the
     * place of another.
     */
    static final long WAIT_NANOS_MAX = 5_000_000_000L;

    private record Asked(long stampNanos, List<ReadAnswer> answers) {}

    private record Confirmed(long index, Asked asked) {}

    private final Map<Long, Asked> asked = new LinkedHashMap<>();
    private final ArrayDeque<Confirmed> confirmed = new ArrayDeque<>();
    private int size;

    int size() {
        return size;
    }

    /**
     * Takes the reads of a turn.
     *
     * @param nowNanos the time before any member was asked for the index
     */
    void asked(long ticket, long nowNanos, List<ReadAnswer> answers) {
        asked.put(ticket, new Asked(nowNanos, answers));
        size += answers.size();
    }

    void confirmed(long ticket, long index) {
        Asked its = asked.remove(ticket);
        if (its != null) confirmed.add(new Confirmed(index, its));
    }

    /** Fails a ticket's reads. Returns how many there were. */
    int refused(long ticket, Failure failure) {
        Asked its = asked.remove(ticket);
        return its == null ? 0 : fail(its.answers(), failure);
    }

    /**
     * Fails the reads whose confirmed index was not applied in time. Returns how many there
     * were. The engine itself limits how long a confirmation takes.
     */
    int expire(long nowNanos, Failure failure) {
        int late = 0;
        for (int left = confirmed.size(); left > 0; left--) {
            Confirmed next = confirmed.poll();
            if (nowNanos - next.asked().stampNanos() < WAIT_NANOS_MAX) confirmed.add(next);
            else late += fail(next.asked().answers(), failure);
        }
        return late;
    }

    void arm(Alarm alarm) {
        for (Confirmed each : confirmed) alarm.at(each.asked().stampNanos() + WAIT_NANOS_MAX);
    }

    /** Fails all waiting reads. */
    void refuseAll(Failure failure) {
        List<Asked> all = new ArrayList<>(asked.values());
        asked.clear();
        while (!confirmed.isEmpty()) all.add(confirmed.poll().asked());
        all.forEach(its -> fail(its.answers(), failure));
    }

    /**
     * Passes every read whose index is applied to {@code serve}.
     *
     * @param fresh receives first the time at which such an index was requested
     */
    void serveApplied(long appliedIndex, LongConsumer fresh, Consumer<ReadAnswer> serve) {
        for (int left = confirmed.size(); left > 0; left--) {
            Confirmed next = confirmed.poll();
            if (next.index() > appliedIndex) {
                confirmed.add(next);
                continue;
            }
            fresh.accept(next.asked().stampNanos());
            size -= next.asked().answers().size();
            next.asked().answers().forEach(serve);
        }
    }

    private int fail(List<ReadAnswer> answers, Failure failure) {
        size -= answers.size();
        for (ReadAnswer answer : answers) answer.failed(failure);
        return answers.size();
    }
}
