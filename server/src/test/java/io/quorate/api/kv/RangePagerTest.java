package io.quorate.api.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.quorate.api.group.FakeReplica;
import io.quorate.api.group.KeyspaceResolver;
import io.quorate.api.group.ReadLevel;
import io.quorate.api.group.ServiceFixture;
import io.quorate.api.group.ViewReads;
import io.quorate.call.FailureCallback;
import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;
import io.quorate.call.memory.OpenReads;
import io.quorate.call.memory.ResponseBudget;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.access.Access;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.directory.Directory;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.MemoryStore;
import io.quorate.peer.TestNodeInfo;
import io.quorate.peer.TestPeers;
import io.quorate.transport.FakeCall;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.KeyValue;
import io.quorate.v1.RangeOrder;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Optional;

/** Ranges of three pages, at a member with so many open views that it closes unused ones. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RangePagerTest {

    private static final int VALUE_BYTES = 700_000;
    private static final int OTHER_VIEWS = 200;

    private final KeyValueMachine state = new KeyValueMachine(new MemoryStore());
    private final FakeReplica turns = new FakeReplica();
    private final GrpcErrors failures = new GrpcErrors(TestPeers.directory());
    private final ViewReads views =
            new ViewReads(
                    new KeyspaceResolver(
                            turns::post,
                            failures,
                            name -> state.keyspaces().named(name),
                            () -> Directory.EMPTY),
                    new ResponseHeaders(
                            TestNodeInfo.of(1, new NodeId("n1"), 1, "", "", "", "raft", "")),
                    Runnable::run,
                    new ResponseBudget(Long.MAX_VALUE, () -> 0, System::nanoTime),
                    new OpenReads());

    @BeforeEach
    void fill() {
        turns.drive(state);
        for (String key : List.of("a", "b", "c")) {
            var put =
                    new Command.Put(
                            Keyspaces.DEFAULT, Bytes.utf8(key), Bytes.wrap(new byte[VALUE_BYTES]));
            turns.apply(CommandCodec.encode(put));
        }
        var others = new FakeCall<RangeResponse>();
        FailureCallback nobody = FailureCallback.of(others, failures);
        for (int i = 0; i < OTHER_VIEWS; i++) {
            views.begin(ReadLevel.EVENTUAL, "", (_, _) -> Access.ALLOWED, nobody, (_, _, _) -> {});
        }
        turns.turn();
        assertEquals(Optional.empty(), others.failure);
        assertTrue(views.isUnderPressure());
    }

    @Test
    void aRangeGoesOnWhereItsCallerStopped() {
        assertEquals(List.of("a", "b", "c"), read(RangeOrder.RANGE_ORDER_ASCENDING));
    }

    @Test
    void aSortedRangeGoesOnWhereItsCallerStopped() {
        assertEquals(List.of("c", "b", "a"), read(RangeOrder.RANGE_ORDER_DESCENDING));
    }

    @Test
    void aRangeGoesOnWithoutALeader() {
        FakeCall<RangeResponse> caller = begin(RangeOrder.RANGE_ORDER_ASCENDING);
        turns.confirmsReads = false;
        caller.resumeReading();
        turns.turn();
        assertEquals(List.of("a", "b"), keys(caller));
    }

    @Test
    void aRevisionBeforeTheCreationIsRefusedOnlyIfTheNameWasInUse() {
        var create =
                new Command.CreateKeyspace(
                        "shop", Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE);
        turns.apply(CommandCodec.encode(new Command.RaiseVersion(ClusterVersion.NEWEST)));
        turns.apply(CommandCodec.encode(create));
        assertEquals(Optional.empty(), readAt("shop", 1).failure);

        long old = state.revision();
        int id = state.keyspaces().named("shop").orElseThrow().id();
        turns.apply(CommandCodec.encode(new Command.DeleteKeyspace(id)));
        turns.apply(CommandCodec.encode(create));
        assertEquals(Status.Code.NOT_FOUND, readAt("shop", old).failure.orElseThrow().getCode());
        assertEquals(Optional.empty(), readAt("shop", state.revision()).failure);
        assertEquals(OTHER_VIEWS, views.open());
    }

    private FakeCall<RangeResponse> readAt(String keyspace, long revision) {
        var request = RangeRequest.newBuilder();
        request.getContextBuilder()
                .setKeyspace(keyspace)
                .setLevel(ConsistencyLevel.AT_REVISION)
                .setAtRevision(revision);
        var call = new FakeCall<RangeResponse>();
        RangePager.begin(views, request.build(), call);
        turns.turn();
        assertEquals(call.failure.isEmpty() ? 1 : 0, call.responses.size());
        return call;
    }

    /** More than may be open at once. */
    @Test
    void aFinishedSortedRangeFreesItsSlot() {
        for (int i = 0; i < 10; i++) {
            FakeCall<RangeResponse> leaver = begin(RangeOrder.RANGE_ORDER_DESCENDING);
            leaver.cancel();
            assertEquals(Optional.empty(), leaver.failure);
            assertEquals(OTHER_VIEWS, views.open());
            assertEquals(List.of("c", "b", "a"), read(RangeOrder.RANGE_ORDER_DESCENDING));
        }
    }

    /** At a member that has capacity for its view, and would keep it for a while. */
    @Test
    void aRangeEndsWithItsCall() {
        var served = new ServiceFixture();
        var call = new FakeCall<RangeResponse>();
        call.stopReading();
        RangePager.begin(served.reads, RangeRequest.getDefaultInstance(), call);
        served.settle();
        assertEquals(1, served.reads.open());
        call.cancel();
        assertEquals(0, served.reads.open());
    }

    /** A call of etcd's API holds its whole response, which no budget counts once it is sent. */
    @Test
    void nothingKeepsTheCallOfARangeThatHasPausedAndEnded() {
        var served = new ServiceFixture();
        var call = new WeakReference<>(pauseAndFinish(served));

        System.gc();

        assertNull(call.get());
        assertEquals(0, served.reads.open());
    }

    private static FakeCall<RangeResponse> pauseAndFinish(ServiceFixture served) {
        var call = new FakeCall<RangeResponse>();
        call.stopReading();
        RangePager.begin(served.reads, RangeRequest.getDefaultInstance(), call);
        served.settle();
        call.resumeReading();
        served.settle();
        assertTrue(call.responses.getLast().getLast());
        return call;
    }

    /** Begins a range whose client takes one page at a time. */
    private FakeCall<RangeResponse> begin(RangeOrder order) {
        var call = new FakeCall<RangeResponse>();
        call.readOneAtATime();
        RangePager.begin(views, RangeRequest.newBuilder().setOrder(order).build(), call);
        turns.turn();
        return call;
    }

    /** The keys of all pages. The member closes its view after each. */
    private List<String> read(RangeOrder order) {
        FakeCall<RangeResponse> call = begin(order);
        while (!call.responses.getLast().getLast()) {
            int pages = call.responses.size();
            assertEquals(OTHER_VIEWS, views.open());
            call.resumeReading();
            turns.turn();
            assertEquals(pages + 1, call.responses.size());
        }
        return keys(call);
    }

    private static List<String> keys(FakeCall<RangeResponse> call) {
        assertEquals(Optional.empty(), call.failure);
        return call.responses.stream()
                .flatMap(page -> page.getKvsList().stream())
                .map(KeyValue::getKey)
                .map(ByteString::toStringUtf8)
                .toList();
    }
}
