package io.quorate.adapter.grpc.dynamo;

import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.adapter.grpc.call.Requests;
import io.quorate.adapter.grpc.memory.AnswerRoom;
import io.quorate.adapter.grpc.transport.Answers;
import io.quorate.adapter.grpc.transport.Payloads;
import io.quorate.core.Bytes;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Reply;
import io.quorate.v1.KeyValue;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;

import java.util.List;

/** Reads a range from a ring page by page, as fast as its caller takes the pages. On the loop. */
final class RingRange {

    private final RangeRequest request;
    private final ServerCallStreamObserver<RangeResponse> call;
    private final Replies replies;
    private final AnswerRoom room;
    private final PageWindow window;
    private final long limit;
    private Asked asked;
    private Bytes from;
    private long keys;
    private long lastPageBytes;
    private boolean waitsForCaller;

    RingRange(
            RangeRequest request,
            Asked asked,
            ServerCallStreamObserver<RangeResponse> call,
            Replies replies,
            AnswerRoom room,
            PageWindow window) {
        this.request = request;
        this.asked = asked;
        this.call = call;
        this.replies = replies;
        this.room = room;
        this.window = window;
        this.from = Requests.bytes(request.getStart());
        this.limit = request.getLimit() == 0 ? Long.MAX_VALUE : request.getLimit();
    }

    /** One pair for each value of a key. */
    static List<KeyValue> values(Reply.Item item) {
        return item.values().stream()
                .map(sibling -> Payloads.toWire(sibling.value().orElseThrow()))
                .map(value -> key(item).setValue(value).build())
                .toList();
    }

    private static KeyValue.Builder key(Reply.Item item) {
        return KeyValue.newBuilder().setKey(Payloads.toWire(item.key()));
    }

    void begin() {
        call.setOnCancelHandler(() -> {}); // Without one, a page for a cancelled call throws.
        call.setOnReadyHandler(
                () -> {
                    if (waitsForCaller) goOn();
                });
        goOn();
    }

    private void goOn() {
        waitsForCaller = !call.isReady();
        if (waitsForCaller || call.isCancelled()) return;
        if (room.hasRoom()) window.enter(lastPageBytes, this::read);
        else room.whenRoom(this::goOn);
    }

    private void read(Runnable over) {
        if (call.isCancelled()) {
            over.run();
            return;
        }
        // A key beyond the limit shows that there are more.
        int wanted = limit - keys < Integer.MAX_VALUE ? (int) (limit - keys + 1) : 0;
        var page =
                new Call.Range(
                        from,
                        Requests.bytes(request.getEnd()),
                        wanted,
                        asked.repair(),
                        asked.terms());
        replies.ask(page, Reply.Found.class, call, over, this::show);
    }

    /** No memory is reserved for a page. If none is free, it is read again later. */
    private void show(Reply.Found found) {
        lastPageBytes = bytes(found);
        window.saw(lastPageBytes);
        if (!room.hasRoom()) {
            room.whenRoom(this::goOn);
            return;
        }
        List<Reply.Item> shown = found.items().stream().limit(limit - keys).toList();
        keys += shown.size();
        boolean hasMore = shown.size() < found.items().size();
        var page = page(shown).setHeader(replies.ofPage(asked, found));
        if (hasMore || found.next().isEmpty()) {
            Answers.send(call, page.setLast(true).setMore(hasMore).build());
            return;
        }
        // Even a page without keys tells the caller that this member still works on the range.
        call.onNext(page.build());
        from = found.next().get();
        asked = asked.continuing(found.session());
        // Not at once: the ring would read all pages in one turn, and block the node's other work.
        room.whenRoom(this::goOn);
    }

    private static long bytes(Reply.Found found) {
        long bytes = 0;
        for (Reply.Item item : found.items()) {
            bytes += item.key().size();
            for (Sibling value : item.values()) bytes += value.bytes();
        }
        return bytes;
    }

    private RangeResponse.Builder page(List<Reply.Item> items) {
        var page = RangeResponse.newBuilder();
        switch (request.getContent()) {
            case RANGE_CONTENT_COUNT -> page.setCount(keys);
            case RANGE_CONTENT_KEYS -> items.forEach(item -> page.addKvs(key(item)));
            case RANGE_CONTENT_UNSPECIFIED, UNRECOGNIZED ->
                    items.forEach(item -> page.addAllKvs(values(item)));
        }
        return page;
    }
}
