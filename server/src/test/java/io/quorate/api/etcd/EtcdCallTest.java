package io.quorate.api.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.api.MethodSpec;
import io.quorate.api.Router;
import io.quorate.api.TestDispatcher;
import io.quorate.api.group.ServiceFixture;
import io.quorate.auth.AccessControl.Port;
import io.quorate.auth.RightsSync;
import io.quorate.auth.SelectedKeyspace;
import io.quorate.call.AccessErrors;
import io.quorate.call.GrpcErrors;
import io.quorate.call.memory.CallMemory;
import io.quorate.call.memory.CallMeter;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.EtcdLock;
import io.quorate.etcd.KVGrpc;
import io.quorate.replica.api.Failure;
import io.quorate.transport.FakeCall;
import io.quorate.transport.Responses;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.DeleteResponse;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.Fence;
import io.quorate.v1.KeyRange;
import io.quorate.v1.KeyValue;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LockRequest;
import io.quorate.v1.LockResponse;
import io.quorate.v1.LocksGrpc;
import io.quorate.v1.RangeContent;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.UnlockRequest;
import io.quorate.v1.UnlockResponse;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Calls of etcd's API at a follower, which has not applied the last write yet. */
final class EtcdCallTest {

    private static final ResponseHeader WRITE = ResponseHeader.newBuilder().setRevision(5).build();
    private static final Fence PLACE =
            Fence.newBuilder()
                    .setKey(ByteString.copyFromUtf8("name/1"))
                    .setCreateRevision(5)
                    .build();
    private static final UnlockRequest LEAVE =
            UnlockRequest.newBuilder().setFence(PLACE).setModRevision(5).build();
    private static final ByteString LIST = ByteString.copyFromUtf8("list");
    private static final ByteString LARGE = ByteString.copyFromUtf8("large");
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
    private final EtcdLocks locks = new EtcdLocks();

    /** The requests to join a lock's queue that the leader has not answered. */
    private final List<StreamObserver<LockResponse>> joining = new ArrayList<>();

    private final List<StreamObserver<LockResponse>> waiting = new ArrayList<>();
    private final List<UnlockRequest> unlocked = new ArrayList<>();
    private final List<StreamObserver<UnlockResponse>> unlocking = new ArrayList<>();
    private final List<DeleteRequest> deletes = new ArrayList<>();
    private boolean isFenced;
    private int counts;
    private long leaderlessNanos;
    private final CallMemory memory = CallMemory.of(1 << 20, 1 << 20);
    private final EtcdCall call = newCall();

    /** The lists that have got their first page, and not their last. */
    private final List<ServerCallStreamObserver<RangeResponse>> lists = new ArrayList<>();

    private EtcdCall newCall() {
        var meter =
                CallMeter.factory(memory, Runnable::run).newServerStreamTracer("m", new Metadata());
        return new EtcdCall(node(GroupId.FIRST), ANONYMOUS, meter.filterContext(Context.ROOT));
    }

    private EtcdNode node(GroupId group) {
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
                        group,
                        follower.state,
                        engine,
                        follower.turns,
                        follower.reads,
                        () -> true,
                        Duration.ofMillis(300),
                        () -> leaderlessNanos);
        var membership =
                new EtcdApi.Membership(_ -> List.of(), () -> isFenced, () -> false, () -> 0);
        var sync =
                new RightsSync(
                        loop.eventLoop(), follower.turns::post, System::nanoTime, Optional.empty());
        var first = new EtcdGroup(replica, sync, membership, loop.eventLoop());
        return new EtcdNode(
                loop.eventLoop(),
                TestDispatcher.of(
                        TestDispatcher.NOT_PAUSED, TestDispatcher.withoutUsers(), leader()),
                membership,
                first,
                first,
                SelectedKeyspace.DEFAULT,
                Router.EtcdRoute.LOCAL,
                follower.responseBudget,
                7,
                1,
                "3.5.0");
    }

    /** A compaction passes the first count of a range. */
    private List<ServerServiceDefinition> leader() {
        var ofLocks =
                ServerServiceDefinition.builder(LocksGrpc.SERVICE_NAME)
                        .addMethod(
                                LocksGrpc.getLockMethod(),
                                ServerCalls.asyncUnaryCall(this::takeLock))
                        .addMethod(
                                LocksGrpc.getUnlockMethod(),
                                ServerCalls.asyncUnaryCall(this::takeUnlock));
        var kv =
                ServerServiceDefinition.builder(KvGrpc.SERVICE_NAME)
                        .addMethod(
                                KvGrpc.getRangeMethod(),
                                ServerCalls.asyncServerStreamingCall(this::range))
                        .addMethod(
                                KvGrpc.getDeleteMethod(), ServerCalls.asyncUnaryCall(this::delete));
        return List.of(ofLocks.build(), kv.build());
    }

    private void takeLock(LockRequest request, StreamObserver<LockResponse> to) {
        assertTrue(request.getTakesOver());
        if (request.getCreateRevision() == 0) joining.add(to);
        else waiting.add(to);
    }

    private void takeUnlock(UnlockRequest request, StreamObserver<UnlockResponse> to) {
        unlocked.add(request);
        unlocking.add(to);
    }

    private void range(RangeRequest request, StreamObserver<RangeResponse> to) {
        if (request.getStart().equals(LIST))
            beginList((ServerCallStreamObserver<RangeResponse>) to);
        else if (request.getStart().startsWith(LARGE)) to.onNext(twoKeysFrom(request.getStart()));
        else if (request.getContent() == RangeContent.RANGE_CONTENT_COUNT && counts++ == 0)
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

    private static RangeResponse twoKeysFrom(ByteString start) {
        return RangeResponse.newBuilder()
                .setHeader(WRITE)
                .addKvs(KeyValue.newBuilder().setKey(start))
                .addKvs(KeyValue.newBuilder().setKey(start.concat(EtcdKeys.ZERO)))
                .build();
    }

    /** The answer for one key is lost. The disk is full after the first part of a range. */
    private void delete(DeleteRequest request, StreamObserver<DeleteResponse> to) {
        deletes.add(request);
        if (!request.hasRange())
            to.onError(follower.failures.of(new Failure.OutcomeUnknown("the leader has changed")));
        else if (request.getBulk() || !request.getRange().getStart().equals(LARGE))
            to.onError(follower.failures.of(new Failure.NoSpace()));
        else Responses.send(to, DeleteResponse.newBuilder().setHeader(WRITE).setDeleted(1).build());
    }

    @Test
    void aWriteWhoseOutcomeIsUnknownIsNotSentAgain() {
        var delete = DeleteRequest.newBuilder().setKey(LIST).build();
        var response = call.ask(KvGrpc.getDeleteMethod(), delete);
        loop.runPendingTasks();
        turn(Optional.empty());

        assertEquals(1, deletes.size());
        assertEquals(
                ErrorReason.OUTCOME_UNKNOWN,
                GrpcErrors.detailOf(response.exceptionNow()).getReason());
    }

    @Test
    void aLargeDeleteThatFailsAfterItsFirstPartHasAnUnknownOutcome() {
        var response = LargeDelete.run(call, KeyRange.newBuilder().setStart(LARGE).build());
        loop.runPendingTasks();

        assertEquals(
                "etcdserver: request timed out",
                Status.fromThrowable(response.exceptionNow()).getDescription());
    }

    private void beginList(ServerCallStreamObserver<RangeResponse> to) {
        lists.add(to);
        to.setOnCancelHandler(() -> lists.remove(to));
        to.onNext(page().build());
    }

    private static RangeResponse.Builder page() {
        return RangeResponse.newBuilder()
                .setHeader(WRITE)
                .addKvs(KeyValue.newBuilder().setKey(LIST));
    }

    private void finishList() {
        assertEquals(1, lists.size(), "the lists that collect pages");
        Responses.send(lists.removeFirst(), page().setLast(true).build());
        loop.runPendingTasks();
    }

    private CompletableFuture<Etcd.RangeResponse> list(EtcdRanges ranges, EtcdCall of) {
        var all = Etcd.RangeRequest.newBuilder().setKey(LIST).setRangeEnd(EtcdKeys.ZERO);
        var response = ranges.range(of, RangeQuery.of(all.build()));
        loop.runPendingTasks();
        return response;
    }

    /** Together they would not fit the heap. */
    @Test
    void listsCollectTheirPagesOneAtATime() {
        var ranges = new EtcdRanges();
        var responses = Stream.generate(() -> list(ranges, newCall())).limit(10).toList();
        for (var response : responses) {
            finishList();
            assertEquals(2, response.resultNow().getCount());
        }
    }

    @Test
    void aCancelledListLeavesTheQueueAtOnce() {
        var ranges = new EtcdRanges();
        var _ = list(ranges, newCall());
        var cancelled = list(ranges, call);
        var last = list(ranges, newCall());
        call.end();
        loop.runPendingTasks();
        assertEquals(
                Status.Code.CANCELLED, Status.fromThrowable(cancelled.exceptionNow()).getCode());

        finishList();
        finishList();
        assertEquals(2, last.resultNow().getCount());
    }

    private EtcdWatch watch(int group, PartialRevisions partial) {
        var its = new EtcdCall(node(new GroupId(group)), ANONYMOUS, Context.ROOT);
        var stream = new EtcdWatchStream(its, new FakeCall<>(), new Metadata(), partial);
        return new EtcdWatch(stream, its, 1, Etcd.WatchCreateRequest.getDefaultInstance());
    }

    @Test
    void aGroupThatBuffersLargeRevisionsPausesOnlyItsOwnWatchesUpToTwiceTheLimit() {
        var partial = new PartialRevisions(_ -> {}, 1_600);
        EtcdWatch oldest = watch(2, partial);
        EtcdWatch loud = watch(2, partial);
        EtcdWatch quiet = watch(3, partial);
        partial.add(oldest, 1_601);
        assertEquals(
                List.of(true, false, true),
                Stream.of(oldest, loud, quiet).map(EtcdWatch::isReady).toList());

        partial.add(quiet, 101);
        assertFalse(quiet.isReady());
        partial.release(quiet);
        assertTrue(quiet.isReady());
        partial.add(oldest, 1_600);
        assertFalse(quiet.isReady());
    }

    private void turn(Optional<Failure> failure) {
        follower.turns.failure = failure;
        follower.turns.turn();
        loop.advanceTimeBy(1, TimeUnit.SECONDS);
        loop.runPendingTasks();
    }

    @Test
    void theResponseOutwaitsAnElectionAndASlowStore() {
        CompletableFuture<Etcd.ResponseHeader> header = call.waits().applied(WRITE);
        turn(Optional.of(new Failure.NotConfirmed()));
        turn(Optional.of(new Failure.Overloaded("store")));
        assertFalse(header.isDone());

        turn(Optional.empty());
        assertEquals(5, header.resultNow().getRevision());
    }

    @Test
    void afterAStartALocalReadWaitsOnlyTwoSecondsForALeader() {
        EtcdAvailability availability = call.node().availability();
        availability.begin();
        var local = availability.admitLocal();
        assertFalse(local.isDone());

        leaderlessNanos = TimeUnit.SECONDS.toNanos(2);
        turn(Optional.empty());
        assertEquals(Future.State.SUCCESS, local.state());
    }

    @Test
    void aFencedMemberGivesUpAtOnce() {
        CompletableFuture<Etcd.ResponseHeader> header = call.waits().applied(WRITE);
        isFenced = true;
        turn(Optional.of(new Failure.NotConfirmed()));

        assertEquals(
                "etcdserver: request timed out",
                Status.fromThrowable(header.exceptionNow()).getDescription());
    }

    /** The leader answers that the place was last written at {@code modRevision}. */
    private void join(long modRevision, boolean isHeld) {
        var place = place(isHeld ? modRevision : 0).setModRevision(modRevision);
        Responses.send(joining.removeFirst(), place.build());
        loop.runPendingTasks();
    }

    private static LockResponse.Builder place(long heldModRevision) {
        return LockResponse.newBuilder()
                .setHeader(WRITE)
                .setFence(PLACE)
                .setHeld(heldModRevision != 0)
                .setHeldModRevision(heldModRevision);
    }

    @Test
    void aWaiterTakesItsPlaceBackFromAnotherCallBeforeItReportsTheLock() {
        CompletableFuture<EtcdLock.LockResponse> response = locks.lock(call, LOCK);
        join(5, false);
        Responses.send(waiting.removeFirst(), place(6).build());
        turn(Optional.empty());
        assertFalse(response.isDone());

        // A call that writes the place from now on finds it first, and will not remove it.
        Responses.send(joining.removeFirst(), place(8).setModRevision(7).build());
        turn(Optional.empty());
        assertEquals(PLACE.getKey(), response.resultNow().getKey());
    }

    @Test
    void theHolderOfALockLearnsItEvenIfTheMemberGivesUp() {
        CompletableFuture<EtcdLock.LockResponse> response = locks.lock(call, LOCK);
        join(5, true);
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
        var _ = locks.lock(call, LOCK);
        join(5, true);
        call.end();
        loop.runPendingTasks();

        assertEquals(List.of(LEAVE), unlocked);
    }

    @Test
    void aCallThatFindsItsLeaseHoldingTheLockNeverReleasesIt() {
        var _ = locks.lock(call, LOCK);
        join(6, true);
        call.end();
        loop.runPendingTasks();

        assertEquals(List.of(), unlocked);
    }

    @Test
    void aCallThatIsAbandonedWhileItJoinsTheQueueLeavesItAfterwards() {
        var _ = locks.lock(call, LOCK);
        call.end();
        join(5, false);

        assertEquals(List.of(LEAVE), unlocked);
    }

    @Test
    void anAbandonedCallDoesNotJoinTheQueueAfterAnElection() {
        var _ = locks.lock(call, LOCK);
        call.end();
        joining.removeFirst()
                .onError(follower.failures.of(new Failure.NotLeader(Optional.empty())));
        turn(Optional.empty());

        assertEquals(List.of(), joining);
    }

    @Test
    void aStopWaitsUntilItsWaitersHaveLeftTheQueueAlsoIfAnAnswerIsLost() {
        follower.apply(new Command.RaiseVersion(ClusterVersion.WITH_LOCK_TAKEOVER));
        var response = locks.lock(call, LOCK);
        join(6, false);
        CompletableFuture<Void> stopped = locks.stop();
        assertTrue(EtcdAvailability.isTurnedAway(Status.fromThrowable(response.exceptionNow())));
        unlocking.removeFirst().onError(follower.failures.of(new Failure.OutcomeUnknown("lost")));
        turn(Optional.empty());
        unlocking.removeFirst().onError(follower.failures.of(new Failure.NoSpace()));
        turn(Optional.empty());
        assertFalse(stopped.isDone());

        Responses.send(unlocking.removeFirst(), UnlockResponse.getDefaultInstance());
        assertTrue(stopped.isDone());
        UnlockRequest leave = LEAVE.toBuilder().setModRevision(6).build();
        assertEquals(List.of(leave, leave, leave), unlocked);
    }

    /** A member of 0.4.0 may meanwhile have given the lock to a repetition, without a write. */
    @Test
    void aWaiterTriesOnlyOnceToLeaveTheQueueBeforeAllMembersAreUpgraded() {
        var _ = locks.lock(call, LOCK);
        join(5, false);
        call.end();
        loop.runPendingTasks();
        unlocking
                .removeFirst()
                .onError(follower.failures.of(new Failure.NotLeader(Optional.empty())));
        turn(Optional.empty());

        assertEquals(List.of(LEAVE), unlocked);
    }

    @Test
    void onlyAWatchThatWasNotForwardedWaitsForALeader() {
        var member =
                new EtcdCaller(
                        Port.PEERS,
                        TestDispatcher.LOOPBACK,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        false);
        var partial = new PartialRevisions(_ -> {}, 1_600);
        assertEquals(
                List.of(true, false),
                Stream.of(call, new EtcdCall(call.node(), member, Context.ROOT))
                        .map(its ->
                                new EtcdWatchStream(its, new FakeCall<>(), new Metadata(), partial))
                        .map(EtcdWatchStream::waitsForLeader)
                        .toList());
    }

    @Test
    void aTransactionIsForwardedAsAReadUnlessItWrites() {
        var txn = Etcd.TxnRequest.newBuilder();
        txn.addSuccessBuilder().getRequestRangeBuilder().setKey(LIST);
        assertTrue(isRead(txn.build()));
        assertTrue(isRead(around(txn.build())));
        txn.addFailureBuilder().getRequestPutBuilder().setKey(LIST);
        assertFalse(isRead(txn.build()));
        assertFalse(isRead(around(txn.build())));
    }

    private static Etcd.TxnRequest around(Etcd.TxnRequest nested) {
        var operation = Etcd.RequestOp.newBuilder().setRequestTxn(nested);
        return Etcd.TxnRequest.newBuilder().addSuccess(operation).build();
    }

    private static boolean isRead(Etcd.TxnRequest txn) {
        return EtcdMethods.spec(KVGrpc.getTxnMethod(), txn).is(MethodSpec.Trait.READ_ONLY);
    }

    @Test
    void aRemovedMemberLosesItsWatchStreamsSoThatTheirClientsResumeThem() {
        var responses = new FakeCall<Etcd.WatchResponse>();
        var partial = new PartialRevisions(_ -> {}, 1_600);
        var stream = new EtcdWatchStream(call, responses, new Metadata(), partial);
        new EtcdWatch(stream, call, 1, Etcd.WatchCreateRequest.getDefaultInstance())
                .ended(Optional.of(AccessErrors.notMember()));

        assertEquals(List.of(), responses.responses);
        assertTrue(AccessErrors.isNotMember(responses.failure.orElseThrow()));
    }
}
