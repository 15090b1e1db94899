package io.quorate.api.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;
import io.quorate.call.memory.ResponseBudget;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.core.dynamo.api.RingValues;
import io.quorate.core.engine.GroupId;
import io.quorate.peer.TestNodeInfo;
import io.quorate.peer.TestPeers;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.node.Mailboxes;
import io.quorate.transport.FakeCall;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;
import io.quorate.v1.RequestContext;

import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.stream.Stream;

/** The memory that ranges take, with a ring that answers when the test says so. */
class RingRangeStreamTest {

    private static final long ROOM_BYTES = 8 << 20;

    private final Queue<ReplicaInput.RingCall> pages = new ArrayDeque<>();
    private final ResponseBudget room = new ResponseBudget(ROOM_BYTES, () -> 0, () -> 0);
    private final PageWindow window = new PageWindow();
    private final RingResponses replies;

    RingRangeStreamTest() {
        var mailboxes =
                new Mailboxes() {
                    @Override
                    public void post(GroupId group, ReplicaInput arrival) {
                        pages.add((ReplicaInput.RingCall) arrival);
                    }

                    @Override
                    public void postAll(ReplicaInput arrival) {
                        throw new AssertionError(arrival);
                    }
                };
        // A page needs only the mailboxes.
        var ring =
                new ServedRing(
                        new GroupId(2),
                        null,
                        () -> 0,
                        mailboxes,
                        null,
                        null,
                        null,
                        () -> false,
                        null);
        var headers =
                new ResponseHeaders(
                        TestNodeInfo.of(7, new NodeId("n1"), 11, "", "", "", "raft", ""));
        replies = new RingResponses(ring, headers, new GrpcErrors(TestPeers.directory()));
    }

    private FakeCall<RangeResponse> range() {
        var call = new FakeCall<RangeResponse>();
        var terms = RingValues.options(OptionalInt.empty(), 0, RingSession.NONE);
        var asked =
                new RingRequestOptions(
                        RequestContext.getDefaultInstance(), Optional.empty(), terms);
        new RingRangeStream(RangeRequest.getDefaultInstance(), asked, call, replies, room, window)
                .begin();
        return call;
    }

    private void respond(int valueBytes) {
        var value = new Sibling(Dot.first(0, 1), 0, Optional.of(Bytes.wrap(new byte[valueBytes])));
        var item = new RingReply.Item(Bytes.utf8("k"), List.of(value), Bytes.EMPTY, Row.NONE, 0);
        pages.remove()
                .callback()
                .replied(
                        new RingReply.Found(
                                List.of(item),
                                Optional.empty(),
                                List.of(),
                                List.of(),
                                RingSession.NONE));
    }

    @Test
    void manySmallRangesTakeNoMemoryFromOtherAnswers() {
        var calls = Stream.generate(this::range).limit(64).toList();
        assertEquals(0, room.held());
        for (int first = pages.size(); first > 0; first--) respond(1);
        assertEquals(64 - 12, pages.size(), "small pages do not wait for each other");
        while (!pages.isEmpty()) respond(1);
        assertTrue(calls.stream().allMatch(call -> call.isCompleted));
    }

    @Test
    void largePagesAreReadAFewAtATime() {
        var calls = Stream.generate(this::range).limit(64).toList();
        calls.get(40).cancel();
        while (!pages.isEmpty()) {
            assertTrue(pages.size() <= PageWindow.BYTES_MAX >> 20);
            respond(1 << 20);
        }
        assertEquals(63, calls.stream().filter(call -> call.isCompleted).count());
    }

    @Test
    void aPageWithoutSpaceIsReadAgainLater() {
        FakeCall<RangeResponse> call = range();
        room.pending(ROOM_BYTES);
        respond(1 << 20);
        assertEquals(List.of(), call.responses);
        room.pending(-ROOM_BYTES);
        room.tick();
        respond(1 << 20);
        assertEquals(1, call.responses.size());
        assertTrue(call.isCompleted);
    }
}
