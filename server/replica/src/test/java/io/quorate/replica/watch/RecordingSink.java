package io.quorate.replica.watch;

import io.quorate.core.state.mvcc.KeyEvent;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A sink that keeps what it was sent, and takes as much at a time as the test lets it. */
public final class RecordingSink implements WatchSink {

    private final List<WatchBatch> batches = new ArrayList<>();
    private Optional<WatchEnd> end = Optional.empty();
    private int capacity;
    boolean waitsForLeader;

    public RecordingSink(int capacity) {
        this.capacity = capacity;
    }

    /** A sink without a limit. */
    static RecordingSink endless() {
        return new RecordingSink(Integer.MAX_VALUE);
    }

    /** Accepts this many more batches. */
    void addCapacity(int more) {
        capacity += more;
    }

    @Override
    public boolean isReady() {
        return capacity > 0;
    }

    @Override
    public boolean waitsForLeader() {
        return waitsForLeader;
    }

    @Override
    public void send(WatchBatch batch) {
        capacity--;
        batches.add(batch);
    }

    @Override
    public void end(WatchEnd why) {
        end = Optional.of(why);
    }

    List<WatchBatch> batches() {
        return batches;
    }

    List<KeyEvent> events() {
        return batches.stream().flatMap(batch -> batch.events().stream()).toList();
    }

    long through() {
        return batches.isEmpty() ? -1 : batches.getLast().through();
    }

    public Optional<WatchEnd> end() {
        return end;
    }
}
