package io.quorate.replica.read;

import io.quorate.core.Alarm;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The waiting linearizable reads, batched by request number (ticket). A batch waits for the engine
 * to confirm a read index, and then for the state machine to apply that index.
 */
final class PendingReads {

    /**
     * How long a read may wait in total until its read index is applied. This is about the clients'
     * timeout: a read that waited longer would have no caller, and only occupy a request slot.
     */
    static final long WAIT_NANOS_MAX = 5_000_000_000L;

    private record Batch(long requestedNanos, List<ReadCallback> callbacks) {}

    private record Confirmed(long index, Batch requested) {}

    private final Map<Long, Batch> requested = new LinkedHashMap<>();
    private final ArrayDeque<Confirmed> confirmed = new ArrayDeque<>();
    private int size;

    int size() {
        return size;
    }

    /**
     * Registers the reads of one event loop iteration, which share a read index request.
     *
     * @param ticket the id of that request
     * @param nowNanos a time taken before that request was sent to any member
     */
    void requested(long ticket, long nowNanos, List<ReadCallback> callbacks) {
        requested.put(ticket, new Batch(nowNanos, callbacks));
        size += callbacks.size();
    }

    void confirmed(long ticket, long index) {
        Batch batch = requested.remove(ticket);
        if (batch != null) confirmed.add(new Confirmed(index, batch));
    }

    /** Fails the reads of the refused ReadIndex request with this id. Returns their count. */
    int refused(long ticket, Failure failure) {
        Batch batch = requested.remove(ticket);
        return batch == null ? 0 : fail(batch.callbacks(), failure);
    }

    /**
     * Fails the reads whose read index was confirmed but not applied in time, and returns their
     * number. Reads that still await confirmation are timed out by the consensus engine instead.
     */
    int expire(long nowNanos, Failure failure) {
        int expired = 0;
        for (int left = confirmed.size(); left > 0; left--) {
            Confirmed next = confirmed.poll();
            if (nowNanos - next.requested().requestedNanos() < WAIT_NANOS_MAX) confirmed.add(next);
            else expired += fail(next.requested().callbacks(), failure);
        }
        return expired;
    }

    void arm(Alarm alarm) {
        for (Confirmed each : confirmed)
            alarm.at(each.requested().requestedNanos() + WAIT_NANOS_MAX);
    }

    void refuseAll(Failure failure) {
        List<Batch> all = new ArrayList<>(requested.values());
        requested.clear();
        while (!confirmed.isEmpty()) all.add(confirmed.poll().requested());
        all.forEach(batch -> fail(batch.callbacks(), failure));
    }

    /**
     * Passes to {@code serve} every read whose read index is applied. Before the reads of each
     * index, calls {@code onConfirmed} with the time at which that index was requested.
     */
    void serveApplied(long appliedIndex, LongConsumer onConfirmed, Consumer<ReadCallback> serve) {
        for (int left = confirmed.size(); left > 0; left--) {
            Confirmed next = confirmed.poll();
            if (next.index() > appliedIndex) {
                confirmed.add(next);
                continue;
            }
            onConfirmed.accept(next.requested().requestedNanos());
            size -= next.requested().callbacks().size();
            next.requested().callbacks().forEach(serve);
        }
    }

    private int fail(List<ReadCallback> callbacks, Failure failure) {
        size -= callbacks.size();
        for (ReadCallback callback : callbacks) callback.failed(failure);
        return callbacks.size();
    }
}
