package io.quorate.replica.dynamo;

import io.quorate.core.Alarm;
import io.quorate.core.Timed;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.replica.journal.JournalQueue.Request;
import io.quorate.replica.journal.SegmentBacklog;

import java.util.OptionalLong;

/**
 * Flushes a quorum keyspace's store, and releases the journal entries that the flush covers. Unlike
 * in Raft, no entries are kept for lagging members: no other member ever reads them.
 */
final class RingFlusher implements Timed {

    /** The delay before retrying a flush that failed for lack of disk space. */
    private static final long RETRY_NANOS = 1_000_000_000;

    private final GroupId group;
    private final RingPorts ports;
    private final long flushBytes;
    private long appliedIndex;
    private long durableIndex;
    private long requestedIndex;
    private long bytesSinceRequest;
    private boolean isFlushing;
    private OptionalLong retryNanos = OptionalLong.empty();

    RingFlusher(GroupId group, RingPorts ports, long flushBytes, LogId durable) {
        this.group = group;
        this.ports = ports;
        this.flushBytes = flushBytes;
        this.appliedIndex = durable.index();
        this.durableIndex = durable.index();
    }

    long durableIndex() {
        return durableIndex;
    }

    void onApplied(long index, int bytes) {
        appliedIndex = index;
        bytesSinceRequest += bytes;
        if (bytesSinceRequest >= flushBytes) requestFullFlush();
    }

    /** Requests a flush of all applied writes, so that the journal can drop their entries. */
    void requestFullFlush() {
        requestedIndex = Math.max(requestedIndex, appliedIndex);
        bytesSinceRequest = 0;
    }

    void catchUp(SegmentBacklog backlog) {
        requestedIndex = Math.max(requestedIndex, backlog.indexBehind(flushBytes));
        ports.journal().submit(new Request.Release(group, durableIndex));
    }

    void onFlushed(long nowNanos, LogId durable) {
        isFlushing = false;
        if (durable.index() <= durableIndex) retryNanos = OptionalLong.of(nowNanos + RETRY_NANOS);
        durableIndex = Math.max(durableIndex, durable.index());
        ports.journal().submit(new Request.Release(group, durableIndex));
    }

    @Override
    public void tick(long nowNanos) {
        if (nowNanos - retryNanos.orElse(nowNanos) < 0) return;
        retryNanos = OptionalLong.empty();
        if (isFlushing || requestedIndex <= durableIndex || requestedIndex > appliedIndex) return;
        isFlushing = true;
        ports.flusher().flushUpTo(requestedIndex);
    }

    @Override
    public void arm(Alarm alarm) {
        retryNanos.ifPresent(alarm::at);
    }
}
