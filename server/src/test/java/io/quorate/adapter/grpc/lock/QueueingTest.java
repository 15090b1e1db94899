package io.quorate.adapter.grpc.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.quorate.adapter.grpc.access.ServedState;
import io.quorate.adapter.grpc.transport.FakeCall;
import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspaces;
import io.quorate.v1.Fence;
import io.quorate.v1.LockRequest;
import io.quorate.v1.LockResponse;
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
final class QueueingTest {

    private static final ByteString NAME = ByteString.copyFromUtf8("jobs");

    private final ServedState served = new ServedState();
    private final Locking locking =
            new Locking(
                    served.turns,
                    served.writes,
                    served.reads,
                    served.names,
                    served.headers,
                    served.failures,
                    served.watches,
                    () -> served.nowNanos);
    private final LocksService service = new LocksService(locking);
    private Fence held;

    @BeforeEach
    void lock() {
        for (long lease : List.of(1L, 2L, 3L)) {
            served.apply(new Command.GrantLease(lease, 1L << 40));
        }
        LockResponse first = ask(1, 0).answers.getFirst();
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
        served.pass(1_000);
        Fence second = waiting.answers.getFirst().getFence();
        long before = second.getCreateRevision();
        var elections = new ElectionsService(locking);
        var proclaimed = new FakeCall<ProclaimResponse>();
        var resigned = new FakeCall<ResignResponse>();
        var unlocked = new FakeCall<UnlockResponse>();
        served.turns.changesBehind = 100;
        elections.proclaim(ProclaimRequest.newBuilder().setFence(held).build(), proclaimed);
        elections.resign(ResignRequest.newBuilder().setFence(held).build(), resigned);
        service.unlock(UnlockRequest.newBuilder().setFence(second).build(), unlocked);
        served.settle();
        assertEquals(before + 1, proclaimed.answers.getFirst().getHeader().getRevision());
        assertEquals(before + 2, resigned.answers.getFirst().getHeader().getRevision());
        assertEquals(before + 3, unlocked.answers.getFirst().getHeader().getRevision());
    }

    @Test
    void whoWaitsGetsTheLockWhenItIsFree() {
        FakeCall<LockResponse> second = ask(2, 0);
        FakeCall<LockResponse> third = ask(3, 0);
        unlock(held);
        assertTrue(second.answers.getFirst().getHeld());
        assertEquals(List.of(), third.answers);
        unlock(second.answers.getFirst().getFence());
        assertTrue(third.answers.getFirst().getHeld());
        assertNothingIsOpen();
    }

    @Test
    void whoLeavesWaitsNoLonger() {
        FakeCall<LockResponse> second = ask(2, 0);
        assertEquals(1, served.watches.size());
        second.cancel();
        served.settle();
        assertNothingIsOpen();
    }

    @Test
    void whoHasWaitedLongEnoughHearsThatAndKeepsItsPlace() {
        FakeCall<LockResponse> second = ask(2, 60_000);
        served.pass(59_000);
        assertEquals(List.of(), second.answers);
        served.pass(1_000);
        LockResponse answer = second.answers.getFirst();
        assertFalse(answer.getHeld());
        assertNothingIsOpen();
        unlock(held);
        assertEquals(answer.getFence(), ask(2, 0).answers.getFirst().getFence());
    }

    @Test
    void aNewValueOfTheHolderDoesNotProlongTheWait() {
        FakeCall<LockResponse> second = ask(2, 60_000);
        served.pass(30_000);
        served.apply(LockCommands.proclaim(Keyspaces.DEFAULT, held, Bytes.utf8("busy")));
        served.pass(29_000);
        assertEquals(List.of(), second.answers);
        served.pass(1_000);
        assertEquals(List.of(false), second.answers.stream().map(LockResponse::getHeld).toList());
        assertNothingIsOpen();
    }
}
