package io.quorate.replica.quorum;

import io.quorate.core.Alarm;
import io.quorate.core.Timed;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.replica.journal.Backlog;

import java.util.OptionalLong;

/**
 * Flushes a ring's store, and releases the entries that it then has. Nobody reads another member's
 * journal of a ring, so no tail is kept.
 */
final class Flushing implements Timed {

    /** The pause after a flush that the disk had no space for. */
    private static final long RETRY_NANOS = 1_000_000_000;

    private final GroupId group;
    private final QuorumPorts ports;
    private final long flushBytes;
    private long appliedIndex;
    private long durableIndex;
    private long wantedIndex;
    private long unwantedBytes;
    private boolean isFlushing;
    private OptionalLong retryNanos = OptionalLong.empty();

    Flushing(GroupId group, QuorumPorts ports, long flushBytes, LogId durable) {
        this.group = group;
        this.ports = ports;
        this.flushBytes = flushBytes;
        this.appliedIndex = durable.index();
        this.durableIndex = durable.index();
    }

    void applied(long index, int bytes) {
        appliedIndex = index;
        unwantedBytes += bytes;
        if (unwantedBytes >= flushBytes) wantAll();
    }

    /** Requests a flush of all that is applied, so that the journal can release it. */
    void wantAll() {
        wantedIndex = Math.max(wantedIndex, appliedIndex);
        unwantedBytes = 0;
    }

    void catchUp(Backlog backlog) {
        wantedIndex = Math.max(wantedIndex, backlog.indexBehind(flushBytes));
        ports.durability().release(group, durableIndex);
    }

    void flushed(long nowNanos, LogId durable) {
        isFlushing = false;
        if (durable.index() <= durableIndex) retryNanos = OptionalLong.of(nowNanos + RETRY_NANOS);
        durableIndex = Math.max(durableIndex, durable.index());
        ports.durability().release(group, durableIndex);
    }

    @Override
    public void tick(long nowNanos) {
        if (nowNanos - retryNanos.orElse(nowNanos) < 0) return;
        retryNanos = OptionalLong.empty();
        if (isFlushing || wantedIndex <= durableIndex || wantedIndex > appliedIndex) return;
        isFlushing = true;
        ports.flusher().flushUpTo(wantedIndex);
    }

    @Override
    public void arm(Alarm alarm) {
        retryNanos.ifPresent(alarm::at);
    }
}
