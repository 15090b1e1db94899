package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.session.Floor;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaPosition;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

/** The responses to writes that a leader accepted before it stepped down. */
class PendingWritesTest {

    private static final Failure UNKNOWN = new Failure.OutcomeUnknown("in a test");
    private static final ReplicaPosition SOMEWHERE = new ReplicaPosition(3, new Floor(0, 1));

    private final PendingWrites writes = new PendingWrites();

    private RecordedWrite accepted(long request, long term, long index) {
        var write = new RecordedWrite();
        writes.proposed(request, write);
        writes.accepted(new LogId(term, index), List.of(request));
        return write;
    }

    private void applied(long term, long index) {
        var entry = new Entry(new LogId(term, index), Entry.Kind.COMMAND, Bytes.EMPTY);
        writes.applied(entry, new Outcome.Nothing(), SOMEWHERE);
    }

    @Test
    void theNextLeadersLogDecidesTheirOutcome() {
        RecordedWrite kept = accepted(1, 2, 5);
        RecordedWrite lost = accepted(2, 2, 6);
        writes.leadershipEnded(0);
        assertFalse(kept.isComplete() || lost.isComplete());
        applied(2, 5);
        applied(3, 6);
        assertTrue(kept.isDone());
        assertEquals(Optional.of(new Failure.NotLeader(Optional.empty())), lost.failure());
        assertEquals(0, writes.expire(PendingWrites.TIMEOUT_NANOS, UNKNOWN));
    }

    @Test
    void waitingWritesTimeOut() {
        RecordedWrite first = accepted(1, 2, 5);
        writes.leadershipEnded(0);
        RecordedWrite second = accepted(2, 4, 6);
        writes.leadershipEnded(10);
        RecordedWrite third = accepted(3, 6, 7);
        assertEquals(0, writes.expire(PendingWrites.TIMEOUT_NANOS - 1, UNKNOWN));
        assertEquals(1, writes.expire(PendingWrites.TIMEOUT_NANOS, UNKNOWN));
        assertEquals(Optional.of(UNKNOWN), first.failure());
        assertFalse(second.isComplete(), "the end of a later leadership counts for it");
        assertEquals(1, writes.expire(PendingWrites.TIMEOUT_NANOS + 10, UNKNOWN));
        assertEquals(Optional.of(UNKNOWN), second.failure());
        assertEquals(0, writes.expire(Long.MAX_VALUE - 1, UNKNOWN));
        assertFalse(third.isComplete(), "its leadership goes on");
        applied(6, 7);
        assertTrue(third.isDone());
    }
}
