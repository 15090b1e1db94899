package io.quorate.api.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.quorate.api.group.FakeReplica;
import io.quorate.api.group.GroupContext;
import io.quorate.api.group.KeyspaceResolver;
import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;
import io.quorate.call.SilentCallListener;
import io.quorate.call.memory.CallMemory;
import io.quorate.core.NodeId;
import io.quorate.core.directory.Directory;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.MemoryStore;
import io.quorate.peer.TestNodeInfo;
import io.quorate.peer.TestPeers;
import io.quorate.replica.api.Failure;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.GetRequest;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RequestContext;

import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Optional;

/** What streams take of the memory that all calls share, also those whose clients are gone. */
final class PipelineMemoryTest {

    private static final int VALUE_BYTES = 100_000;

    private final ArrayDeque<Runnable> loop = new ArrayDeque<>();
    private final FakeReplica turns = new FakeReplica();
    private final CallMemory memory = CallMemory.of(64 << 20, 64 << 20);
    private final Pipelines pipelines = pipelines();

    private Pipelines pipelines() {
        var state = new KeyValueMachine(new MemoryStore());
        turns.drive(state);
        var headers =
                new ResponseHeaders(
                        TestNodeInfo.of(
                                7, new NodeId("n1"), 11, "h:1", "h:2", "0.1.0", "raft", ""));
        var failures = new GrpcErrors(TestPeers.directory());
        var names =
                new KeyspaceResolver(
                        turns::post,
                        failures,
                        name -> state.keyspaces().named(name),
                        () -> Directory.EMPTY);
        var context =
                GroupContext.of(
                        turns,
                        names,
                        headers,
                        failures,
                        new SilentCallListener(),
                        loop::add,
                        memory);
        return new Pipelines(context, loop::add, memory);
    }

    @Test
    void completedOperationsHoldNoMemory() {
        var client = new PipelineClient(pipelines);
        client.sends(put(), put(), get(), getFirst());
        goOn();
        assertEquals(4, client.results().size());
        assertNothingIsHeld();
    }

    @Test
    void aWriteTakesMemoryUntilItIsDoneThoughItsClientIsGone() {
        var client = new PipelineClient(pipelines);
        client.sends(put(), get(), put());
        leave(client);
        assertTrue(memory.requests().held() > VALUE_BYTES);
        assertTrue(memory.requests().held() < 2 * VALUE_BYTES, "the second put is not begun");
        goOn();
        assertNothingIsHeld();
    }

    @Test
    void aStreamPausesWhileHalfTheBudgetIsUsed() {
        var _ = memory.requests().acquire(memory.requests().bytesMax() / 2);
        var client = new PipelineClient(pipelines);
        int batches = 0;
        for (; client.isMoreRequested(); batches++) client.sends(get());

        assertTrue(batches > 1 && batches < 100, batches + " batches");
        goOn();
        assertEquals(batches, client.results().size());
        assertTrue(client.isMoreRequested());
    }

    @Test
    void resultsForAClientThatIsGoneAreDropped() {
        var client = new PipelineClient(pipelines);
        client.sends(put());
        goOn();
        client.sends(getFirst(), getFirst());
        turns.turn();
        leave(client);
        goOn();
        client = new PipelineClient(pipelines);
        client.sends(put());
        leave(client);
        turns.failure = Optional.of(new Failure.Overloaded("log"));
        goOn();
        assertNothingIsHeld();
    }

    /** As when a linearizable get waits for its round, and eventual ones are served at once. */
    @Test
    void laterResultsLeaveCapacityForAGetThatIsServedLast() {
        var client = new PipelineClient(pipelines);
        client.sends(put());
        goOn();
        int gets = 50;
        client.sends(Collections.nCopies(gets, get()).toArray(PipelineOperation[]::new));
        Collections.rotate(turns.waiting, -1);
        goOn();
        assertEquals(1 + gets, client.results().size());
        assertNothingIsHeld();
    }

    private static void leave(PipelineClient client) {
        client.call.cancel();
    }

    private void assertNothingIsHeld() {
        assertEquals(0, memory.requests().held());
        assertEquals(0, memory.responses().held());
    }

    private void goOn() {
        do {
            for (Runnable task = loop.poll(); task != null; task = loop.poll()) task.run();
            turns.turn();
        } while (!loop.isEmpty() || !turns.waiting.isEmpty());
    }

    private static PipelineOperation put() {
        return PipelineOperation.newBuilder()
                .setPut(
                        PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8("k"))
                                .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
                                .setReturnPrevious(true))
                .build();
    }

    private static PipelineOperation get() {
        return get(RequestContext.getDefaultInstance());
    }

    private static PipelineOperation getFirst() {
        return get(
                RequestContext.newBuilder()
                        .setLevel(ConsistencyLevel.AT_REVISION)
                        .setAtRevision(1)
                        .build());
    }

    private static PipelineOperation get(RequestContext context) {
        var key = ByteString.copyFromUtf8("k");
        return PipelineOperation.newBuilder()
                .setGet(GetRequest.newBuilder().setKey(key).setContext(context))
                .build();
    }
}
