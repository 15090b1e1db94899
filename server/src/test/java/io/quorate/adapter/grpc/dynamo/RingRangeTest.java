package io.quorate.adapter.grpc.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.call.Headers;
import io.quorate.adapter.grpc.memory.AnswerRoom;
import io.quorate.adapter.grpc.peer.Identity;
import io.quorate.adapter.grpc.peer.PeerDirectory;
import io.quorate.adapter.grpc.transport.FakeCall;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Reply;
import io.quorate.core.dynamo.Session;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.Arrival;
import io.quorate.replica.node.Mailboxes;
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
class RingRangeTest {

    private static final long ROOM_BYTES = 8 << 20;

    private final Queue<Arrival.RingCall> pages = new ArrayDeque<>();
    private final AnswerRoom room = new AnswerRoom(ROOM_BYTES, () -> 0, () -> 0);
    private final PageWindow window = new PageWindow();
    private final Replies replies;

    RingRangeTest() {
        var mailboxes =
                new Mailboxes() {
                    @Override
                    public void post(GroupId group, Arrival arrival) {
                        pages.add((Arrival.RingCall) arrival);
                    }

                    @Override
                    public void postAll(Arrival arrival) {
                        throw new AssertionError(arrival);
                    }
                };
        // A page needs only the mailboxes.
        var ring = new ServedRing(new GroupId(2), null, 0, mailboxes, null, null, null);
        var headers = new Headers(new Identity(7, new NodeId("n1"), 11, "", "", "", "raft", ""));
        replies = new Replies(ring, headers, new Failures(new PeerDirectory()));
    }

    private FakeCall<RangeResponse> range() {
        var call = new FakeCall<RangeResponse>();
        var terms = new Call.Terms(OptionalInt.empty(), 0, Session.NONE);
        var asked = new Asked(RequestContext.getDefaultInstance(), Optional.empty(), terms);
        new RingRange(RangeRequest.getDefaultInstance(), asked, call, replies, room, window)
                .begin();
        return call;
    }

    private void answer(int valueBytes) {
        var value = new Sibling(Dot.first(0, 1), 0, Optional.of(Bytes.wrap(new byte[valueBytes])));
        var item = new Reply.Item(Bytes.utf8("k"), List.of(value), Bytes.EMPTY);
        pages.remove()
                .answer()
                .replied(
                        new Reply.Found(
                                List.of(item),
                                Optional.empty(),
                                List.of(),
                                List.of(),
                                Session.NONE));
    }

    @Test
    void manySmallRangesTakeNoMemoryFromOtherAnswers() {
        var calls = Stream.generate(this::range).limit(64).toList();
        assertEquals(0, room.held());
        for (int first = pages.size(); first > 0; first--) answer(1);
        assertEquals(64 - 12, pages.size(), "small pages do not wait for each other");
        while (!pages.isEmpty()) answer(1);
        assertTrue(calls.stream().allMatch(call -> call.isCompleted));
    }

    @Test
    void largePagesAreReadAFewAtATime() {
        var calls = Stream.generate(this::range).limit(64).toList();
        calls.get(40).cancel();
        while (!pages.isEmpty()) {
            assertTrue(pages.size() <= PageWindow.BYTES_MAX >> 20);
            answer(1 << 20);
        }
        assertEquals(63, calls.stream().filter(call -> call.isCompleted).count());
    }

    @Test
    void aPageWithoutRoomIsReadAgainLater() {
        FakeCall<RangeResponse> call = range();
        room.gathered(ROOM_BYTES);
        answer(1 << 20);
        assertEquals(List.of(), call.answers);
        room.gathered(-ROOM_BYTES);
        room.tick();
        answer(1 << 20);
        assertEquals(1, call.answers.size());
        assertTrue(call.isCompleted);
    }
}
