package io.quorate.adapter.grpc.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.adapter.grpc.access.FakeReplica;
import io.quorate.adapter.grpc.access.KeyspaceResolver;
import io.quorate.adapter.grpc.access.ReadLevel;
import io.quorate.adapter.grpc.access.ServiceFixture;
import io.quorate.adapter.grpc.access.ViewReads;
import io.quorate.adapter.grpc.call.FailureCallback;
import io.quorate.adapter.grpc.call.GrpcErrors;
import io.quorate.adapter.grpc.call.ResponseHeaders;
import io.quorate.adapter.grpc.memory.OpenReads;
import io.quorate.adapter.grpc.memory.ResponseBudget;
import io.quorate.adapter.grpc.peer.LocalNodeInfo;
import io.quorate.adapter.grpc.peer.PeerDirectory;
import io.quorate.adapter.grpc.transport.FakeCall;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.MemoryStore;
import io.quorate.v1.KeyValue;
import io.quorate.v1.RangeOrder;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.ArrayList;
import java.util.List;

/** Ranges of three pages, at a member with so many open views that it closes unused ones. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RangeReadsTest {

    private static final int VALUE_BYTES = 700_000;
    private static final int OTHER_VIEWS = 200;

    private final KeyValueMachine state = new KeyValueMachine(new MemoryStore());
    private final FakeReplica turns = new FakeReplica();
    private final GrpcErrors failures = new GrpcErrors(new PeerDirectory());
    private final ViewReads views =
            new ViewReads(
                    new KeyspaceResolver(
                            turns::post, failures, name -> state.keyspaces().named(name)),
                    new ResponseHeaders(
                            new LocalNodeInfo(1, new NodeId("n1"), 1, "", "", "", "raft", "")),
                    failures,
                    Runnable::run,
                    new ResponseBudget(Long.MAX_VALUE, () -> 0, System::nanoTime),
                    new OpenReads());
    private final RangeReads ranges = new RangeReads(views);

    @BeforeEach
    void fill() {
        turns.drive(state);
        for (String key : List.of("a", "b", "c")) {
            var put =
                    new Command.Put(
                            Keyspaces.DEFAULT, Bytes.utf8(key), Bytes.wrap(new byte[VALUE_BYTES]));
            turns.apply(CommandCodec.encode(put));
        }
        FailureCallback nobody = FailureCallback.of(new Caller(), failures);
        for (int i = 0; i < OTHER_VIEWS; i++) {
            views.begin(ReadLevel.EVENTUAL, "", nobody, (_, _, _) -> {});
        }
        turns.turn();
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
        var caller = new Caller();
        begin(RangeOrder.RANGE_ORDER_ASCENDING, caller);
        turns.confirmsReads = false;
        caller.goOn();
        turns.turn();
        assertEquals(List.of("a", "b"), caller.keys);
    }

    /** More than may be open at once. */
    @Test
    void aFinishedSortedRangeFreesItsSlot() {
        for (int i = 0; i < 10; i++) {
            var leaver = new Caller();
            begin(RangeOrder.RANGE_ORDER_DESCENDING, leaver);
            leaver.cancel();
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
        new RangeReads(served.reads).begin(RangeRequest.getDefaultInstance(), call);
        served.settle();
        assertEquals(1, served.reads.open());
        call.cancel();
        assertEquals(0, served.reads.open());
    }

    private void begin(RangeOrder order, Caller caller) {
        ranges.begin(RangeRequest.newBuilder().setOrder(order).build(), caller);
        turns.turn();
    }

    /** The keys of all pages. The member closes its view after each. */
    private List<String> read(RangeOrder order) {
        var caller = new Caller();
        begin(order, caller);
        while (!caller.isLast) {
            int pages = caller.pages;
            assertEquals(OTHER_VIEWS, views.open());
            caller.goOn();
            turns.turn();
            assertEquals(pages + 1, caller.pages);
        }
        return caller.keys;
    }

    /** Takes one page at a time. */
    private static final class Caller extends ServerCallStreamObserver<RangeResponse> {

        final List<String> keys = new ArrayList<>();
        int pages;
        boolean isLast;
        private boolean isReady = true;
        private Runnable onReady = () -> {};
        private boolean isCancelled;
        private Runnable onCancel = () -> {};

        void cancel() {
            isCancelled = true;
            onCancel.run();
        }

        void goOn() {
            isReady = true;
            onReady.run();
        }

        @Override
        public void onNext(RangeResponse page) {
            isReady = false;
            pages++;
            isLast = page.getLast();
            page.getKvsList().stream()
                    .map(KeyValue::getKey)
                    .map(ByteString::toStringUtf8)
                    .forEach(keys::add);
        }

        @Override
        public void onError(Throwable why) {
            throw new AssertionError(why);
        }

        @Override
        public void onCompleted() {}

        @Override
        public boolean isReady() {
            return isReady;
        }

        @Override
        public void setOnReadyHandler(Runnable handler) {
            onReady = handler;
        }

        @Override
        public boolean isCancelled() {
            return isCancelled;
        }

        @Override
        public void setOnCancelHandler(Runnable handler) {
            onCancel = handler;
        }

        @Override
        public void setCompression(String compression) {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void request(int count) {}

        @Override
        public void setMessageCompression(boolean enable) {}
    }
}
