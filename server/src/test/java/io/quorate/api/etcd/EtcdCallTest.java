package io.quorate.api.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;

import io.grpc.Context;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.api.TestDispatcher;
import io.quorate.api.group.ServiceFixture;
import io.quorate.auth.AccessControl.Port;
import io.quorate.auth.RightsSync;
import io.quorate.auth.SelectedKeyspace;
import io.quorate.call.GrpcErrors;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.EtcdLock;
import io.quorate.replica.api.Failure;
import io.quorate.transport.Responses;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.Fence;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LockResponse;
import io.quorate.v1.LocksGrpc;
import io.quorate.v1.RangeContent;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;
import io.quorate.v1.ResponseHeader;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A write is done, and the follower that was asked has not applied it yet. */
final class EtcdCallTest {

    private static final ResponseHeader WRITE = ResponseHeader.newBuilder().setRevision(5).build();
    private static final Fence PLACE =
            Fence.newBuilder().setKey(ByteString.copyFromUtf8("name/1")).build();
    private static final EtcdLock.LockRequest LOCK =
            EtcdLock.LockRequest.newBuilder().setLease(1).build();
    private static final EtcdCaller ANONYMOUS =
            new EtcdCaller(
                    Port.CLIENTS,
                    TestDispatcher.LOOPBACK,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    false);

    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final ServiceFixture follower = new ServiceFixture();
    private final List<Fence> unlocked = new ArrayList<>();
    private boolean isFenced;
    private int counts;
    private final EtcdCall call = new EtcdCall(node(), ANONYMOUS, Context.ROOT);

    private EtcdNode node() {
        var engine =
                EngineValues.status(
                        EngineStatus.Role.FOLLOWER,
                        3,
                        Optional.empty(),
                        0,
                        0,
                        new TreeMap<>(),
                        Members.NONE);
        var replica =
                new EtcdGroup.Replica(
                        GroupId.FIRST,
                        follower.state,
                        engine,
                        follower.turns,
                        follower.reads,
                        () -> true);
        var membership = new EtcdApi.Membership(_ -> List.of(), () -> isFenced, () -> false);
        var sync =
                new RightsSync(
                        loop.eventLoop(), follower.turns::post, System::nanoTime, Optional.empty());
        var first = new EtcdGroup(replica, sync, membership, loop.eventLoop());
        return new EtcdNode(
                loop.eventLoop(),
                TestDispatcher.of(
                        TestDispatcher.NOT_PAUSED,
                        TestDispatcher.withoutUsers(),
                        leader(),
                        Optional.empty()),
                membership,
                first,
                first,
                SelectedKeyspace.DEFAULT,
                follower.responseBudget,
                7,
                1,
                "3.5.0");
    }

    /** It grants each lock at once. A compaction passes the first count of a range. */
    private List<ServerServiceDefinition> leader() {
        var held = LockResponse.newBuilder().setHeader(WRITE).setFence(PLACE).setHeld(true).build();
        var locks =
                ServerServiceDefinition.builder(LocksGrpc.SERVICE_NAME)
                        .addMethod(
                                LocksGrpc.getLockMethod(),
                                ServerCalls.asyncUnaryCall((_, to) -> Responses.send(to, held)))
                        .addMethod(
                                LocksGrpc.getUnlockMethod(),
                                ServerCalls.asyncUnaryCall(
                                        (request, _) -> unlocked.add(request.getFence())));
        var kv =
                ServerServiceDefinition.builder(KvGrpc.SERVICE_NAME)
                        .addMethod(
                                KvGrpc.getRangeMethod(),
                                ServerCalls.asyncServerStreamingCall(this::range));
        return List.of(locks.build(), kv.build());
    }

    private void range(RangeRequest request, StreamObserver<RangeResponse> to) {
        if (request.getContent() == RangeContent.RANGE_CONTENT_COUNT && counts++ == 0)
            to.onError(follower.failures.of(new Failure.Compacted(5, 6)));
        else
            Responses.send(
                    to,
                    RangeResponse.newBuilder().setHeader(WRITE).setMore(true).setCount(9).build());
    }

    @Test
    void aCompactionBetweenTheKeysAndTheirCountFailsOnlyARangeOfThePast() {
        var range =
                Etcd.RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("a"))
                        .setRangeEnd(ByteString.copyFromUtf8("b"))
                        .setLimit(1)
                        .setSerializable(true);
        var current = new EtcdRanges().range(call, RangeQuery.of(range.build()));
        loop.runPendingTasks();
        assertEquals(9, current.resultNow().getCount());

        counts = 0;
        var past = new EtcdRanges().range(call, RangeQuery.of(range.setRevision(5).build()));
        loop.runPendingTasks();
        assertEquals(ErrorReason.COMPACTED, GrpcErrors.detailOf(past.exceptionNow()).getReason());
    }

    private void turn(Optional<Failure> failure) {
        follower.turns.failure = failure;
        follower.turns.turn();
        loop.advanceTimeBy(1, TimeUnit.SECONDS);
        loop.runPendingTasks();
    }

    @Test
    void theResponseOutwaitsAnElectionAndASlowStore() {
        CompletableFuture<Etcd.ResponseHeader> header = call.applied(WRITE);
        turn(Optional.of(new Failure.NotConfirmed()));
        turn(Optional.of(new Failure.Overloaded("store")));
        assertFalse(header.isDone());

        turn(Optional.empty());
        assertEquals(5, header.resultNow().getRevision());
    }

    @Test
    void aFencedMemberGivesUpAtOnce() {
        CompletableFuture<Etcd.ResponseHeader> header = call.applied(WRITE);
        isFenced = true;
        turn(Optional.of(new Failure.NotConfirmed()));

        assertEquals(
                "etcdserver: request timed out",
                Status.fromThrowable(header.exceptionNow()).getDescription());
    }

    @Test
    void theHolderOfALockLearnsItEvenIfTheMemberGivesUp() {
        CompletableFuture<EtcdLock.LockResponse> response = EtcdLocks.lock(call, LOCK);
        loop.runPendingTasks();
        assertFalse(response.isDone());
        isFenced = true;
        turn(Optional.of(new Failure.NotConfirmed()));
        assertEquals(PLACE.getKey(), response.resultNow().getKey());

        call.end();
        loop.runPendingTasks();
        assertEquals(List.of(), unlocked);
    }

    @Test
    void aHolderThatLeavesBeforeItsResponseGivesUpTheLockAtOnce() {
        var _ = EtcdLocks.lock(call, LOCK);
        loop.runPendingTasks();
        call.end();
        loop.runPendingTasks();

        assertEquals(List.of(PLACE), unlocked);
    }
}
