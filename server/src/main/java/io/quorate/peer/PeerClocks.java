package io.quorate.peer;

import io.quorate.core.NodeId;
import io.quorate.core.clock.ClockOffsets;
import io.quorate.core.clock.ClockReading;
import io.quorate.core.clock.Estimate;

import java.time.Instant;
import java.util.Collection;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Estimates how far this node's clock and its peers' clocks are from each other. A thread-safe
 * wrapper that supplies {@link ClockOffsets} with this machine's time.
 */
public final class PeerClocks {

    private final ClockOffsets offsets = new ClockOffsets();
    private LongSupplier sinceBoot = System::nanoTime;
    private boolean isMember;

    /** Sets a monotonic clock that keeps running during a suspend. Call before the first ping. */
    public synchronized void countTimeBy(LongSupplier nanos) {
        sinceBoot = nanos;
    }

    static long wallMicros() {
        Instant now = Instant.now();
        return now.getEpochSecond() * 1_000_000 + now.getNano() / 1_000;
    }

    /** The current monotonic time. Read it when sending a ping, and pass it to {@link #add}. */
    synchronized long nowNanos() {
        return sinceBoot.getAsLong();
    }

    synchronized void setPeers(
            Collection<NodeId> others, Collection<NodeId> learners, boolean isSelfAMember) {
        isMember = isSelfAMember;
        offsets.setPeers(others);
        offsets.setLearners(learners);
    }

    synchronized void add(NodeId peer, long sentNanos, long wallMicros) {
        offsets.add(peer, sentNanos, nowNanos(), wallMicros);
    }

    public synchronized Optional<Estimate> ownOffset() {
        return offsets.ownOffset(nowNanos(), wallMicros());
    }

    public synchronized Optional<Estimate> offset(NodeId peer) {
        return offsets.offset(peer, nowNanos(), wallMicros());
    }

    public synchronized ClockReading read() {
        return isMember
                ? offsets.read(nowNanos(), wallMicros())
                : ClockReading.unchecked(System.currentTimeMillis());
    }
}
