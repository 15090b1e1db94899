package io.quorate.api.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.quorate.api.group.ServiceFixture;
import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.WatchSelector;
import io.quorate.replica.watch.RecordingSink;
import io.quorate.transport.FakeCall;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.Fence;
import io.quorate.v1.LockRequest;
import io.quorate.v1.LockResponse;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.ProclaimRequest;
import io.quorate.v1.ProclaimResponse;
import io.quorate.v1.ResignRequest;
import io.quorate.v1.ResignResponse;
import io.quorate.v1.UnlockRequest;
import io.quorate.v1.UnlockResponse;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;

/** A lock that one client holds, and for which others wait. */
final class LockWaiterTest {

    private static final ByteString NAME = ByteString.copyFromUtf8("jobs");

    private final ServiceFixture served = new ServiceFixture();
    private final LocksService service =
            new LocksService(served.context, served.watches, () -> served.nowNanos);
    private Fence held;

    @BeforeEach
    void lock() {
        for (long lease : List.of(1L, 2L, 3L)) {
            served.apply(new Command.GrantLease(lease, 1L << 40));
        }
        LockResponse first = ask(1, 0).responses.getFirst();
        assertTrue(first.getHeld());
        held = first.getFence();
    }

    private FakeCall<LockResponse> ask(long lease, long waitMs) {
        var call = new FakeCall<LockResponse>();
        var request = LockRequest.newBuilder().setName(NAME).setLease(lease).setWaitMs(waitMs);
        service.lock(request.build(), call);
        served.settle();
        return call;
    }

    private void unlock(Fence place) {
        service.unlock(
                UnlockRequest.newBuilder().setFence(place).build(), new FakeCall<UnlockResponse>());
        served.settle();
    }

    /** No watch and no view stays behind. */
    private void assertNothingIsOpen() {
        assertEquals(0, served.watches.size());
        assertEquals(0, served.reads.open());
    }

    @Test
    void receiptsNameTheRevisionOfTheirOwnChange() {
        FakeCall<LockResponse> waiting = ask(2, 1_000);
        served.advanceTime(1_000);
        Fence second = waiting.responses.getFirst().getFence();
        long before = second.getCreateRevision();

        var proclaimed = new FakeCall<ProclaimResponse>();
        var resigned = new FakeCall<ResignResponse>();
        var unlocked = new FakeCall<UnlockResponse>();
        served.turns.changesBehind = 100;
        service.proclaim(ProclaimRequest.newBuilder().setFence(held).build(), proclaimed);
        service.resign(ResignRequest.newBuilder().setFence(held).build(), resigned);
        service.unlock(UnlockRequest.newBuilder().setFence(second).build(), unlocked);
        served.settle();
        assertEquals(before + 1, proclaimed.responses.getFirst().getHeader().getRevision());
        assertEquals(before + 2, resigned.responses.getFirst().getHeader().getRevision());
        assertEquals(before + 3, unlocked.responses.getFirst().getHeader().getRevision());
    }

    @Test
    void aPlaceThatWasTakenOverIsReleasedOnlyAtItsNewModRevision() {
        var again = new FakeCall<LockResponse>();
        service.lock(
                LockRequest.newBuilder().setName(NAME).setLease(1).setTakesOver(true).build(),
                again);
        served.settle();
        LockResponse taken = again.responses.getFirst();
        assertEquals(held, taken.getFence());
        assertEquals(held.getCreateRevision() + 1, taken.getModRevision());
        assertEquals(taken.getModRevision(), taken.getHeldModRevision());

        assertFalse(unlockIfWrittenAt(held.getCreateRevision()));
        assertTrue(unlockIfWrittenAt(taken.getModRevision()));
    }

    private boolean unlockIfWrittenAt(long modRevision) {
        var call = new FakeCall<UnlockResponse>();
        service.unlock(
                UnlockRequest.newBuilder().setFence(held).setModRevision(modRevision).build(),
                call);
        served.settle();
        return call.responses.getFirst().getReleased();
    }

    @Test
    void aPlainRepetitionDoesNotWriteItsPlaceAgain() {
        assertEquals(held.getCreateRevision(), ask(1, 0).responses.getFirst().getModRevision());
    }

    @Test
    void aWaiterGetsTheLockWhenItIsFree() {
        FakeCall<LockResponse> second = ask(2, 0);
        FakeCall<LockResponse> third = ask(3, 0);
        unlock(held);
        assertTrue(second.responses.getFirst().getHeld());
        assertEquals(List.of(), third.responses);
        unlock(second.responses.getFirst().getFence());
        assertTrue(third.responses.getFirst().getHeld());
        assertNothingIsOpen();
    }

    @Test
    void aClientThatLeavesStopsWaiting() {
        FakeCall<LockResponse> second = ask(2, 0);
        assertEquals(1, served.watches.size());
        second.cancel();
        served.settle();
        assertNothingIsOpen();
    }

    @Test
    void aWaiterThatTimesOutIsNotifiedAndKeepsItsPlace() {
        FakeCall<LockResponse> second = ask(2, 60_000);
        served.advanceTime(59_000);
        assertEquals(List.of(), second.responses);
        served.advanceTime(1_000);
        LockResponse response = second.responses.getFirst();
        assertFalse(response.getHeld());
        assertNothingIsOpen();
        unlock(held);
        assertEquals(response.getFence(), ask(2, 0).responses.getFirst().getFence());
    }

    @Test
    void aNewValueOfTheHolderDoesNotProlongTheWait() {
        FakeCall<LockResponse> second = ask(2, 60_000);
        served.advanceTime(30_000);
        served.apply(LockCommands.proclaim(Keyspaces.DEFAULT, held, Bytes.utf8("busy")));
        served.advanceTime(29_000);
        assertEquals(List.of(), second.responses);
        served.advanceTime(1_000);
        assertEquals(List.of(false), second.responses.stream().map(LockResponse::getHeld).toList());
        assertNothingIsOpen();
    }

    /** A waiter that wakes reads the queue again, and its next response has that read's header. */
    @Test
    void aReleaseWakesOnlyTheNextWaiter() {
        ask(2, 0);
        FakeCall<LockResponse> third = ask(3, 1_000);

        unlock(held);
        served.advanceTime(1_000);

        LockResponse response = third.responses.getFirst();
        assertEquals(response.getFence().getCreateRevision(), response.getHeader().getRevision());
    }

    private void assertUnknownAndQueued(FakeCall<LockResponse> call, ErrorReason reason) {
        assertEquals(reason, call.detail().getReason());
        assertEquals(OperationOutcome.UNKNOWN, call.detail().getOutcome());
        unlock(held);
        LockResponse next = ask(2, 0).responses.getFirst();
        assertTrue(next.getHeld());
        assertEquals(held.getCreateRevision() + 1, next.getFence().getCreateRevision());
    }

    @Test
    void aWaiterKeepsItsPlaceWhenItsMemberStops() {
        FakeCall<LockResponse> second = ask(2, 0);

        served.watches.stop();

        assertUnknownAndQueued(second, ErrorReason.SHUTTING_DOWN);
    }

    @Test
    void aWaiterCountsAmongTheWatchesAndKeepsItsPlaceIfTheyAreTooMany() {
        var other = WatchSelector.allOf(KeySpan.ofKey(Keyspaces.DEFAULT, Bytes.utf8("other")));
        for (int i = 0; i < 20_000; i++)
            served.watches.open(other, 0, Long.MAX_VALUE / 2, new RecordingSink(1));

        assertUnknownAndQueued(ask(2, 0), ErrorReason.OVERLOADED);
    }
}
