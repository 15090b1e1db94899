package io.quorate.api.ring;

import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.call.Requests;
import io.quorate.call.memory.ResponseBudget;
import io.quorate.core.Bytes;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.transport.Payloads;
import io.quorate.transport.Responses;
import io.quorate.v1.KeyValue;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;

import java.util.ArrayList;
import java.util.List;

/** Streams a quorum keyspace's key range in pages, at the client's pace. Runs on the event loop. */
final class RingRangeStream {

    private final RangeRequest request;
    private final ServerCallStreamObserver<RangeResponse> call;
    private final RingResponses replies;
    private final ResponseBudget responseMemory;
    private final PageWindow window;
    private final long limit;
    private RingRequestOptions options;
    private Bytes from;
    private long keys;
    private long lastPageBytes;
    private boolean waitsForCaller;

    RingRangeStream(
            RangeRequest request,
            RingRequestOptions options,
            ServerCallStreamObserver<RangeResponse> call,
            RingResponses replies,
            ResponseBudget responseMemory,
            PageWindow window) {
        this.request = request;
        this.options = options;
        this.call = call;
        this.replies = replies;
        this.responseMemory = responseMemory;
        this.window = window;
        this.from = Requests.bytes(request.getStart());
        this.limit = Requests.limit(request.getLimit());
    }

    /** One key-value pair for each sibling of a key. */
    static List<KeyValue> values(RingReply.Item item) {
        List<KeyValue> values = new ArrayList<>(item.values().size());
        for (Sibling sibling : item.values()) {
            long ttlMillis =
                    sibling.expiresMillis() == 0 ? 0 : sibling.expiresMillis() - item.readMillis();
            values.add(
                    key(item)
                            .setValue(Payloads.toWire(sibling.value().orElseThrow()))
                            .setTtlMs(ttlMillis)
                            .build());
        }
        return values;
    }

    private static KeyValue.Builder key(RingReply.Item item) {
        return KeyValue.newBuilder().setKey(Payloads.toWire(item.key()));
    }

    void begin() {
        call.setOnCancelHandler(() -> {}); // Without one, a page for a cancelled call throws.
        call.setOnReadyHandler(
                () -> {
                    if (waitsForCaller) readNext();
                });
        readNext();
    }

    private void readNext() {
        waitsForCaller = !call.isReady();
        if (waitsForCaller || call.isCancelled()) return;
        if (responseMemory.hasCapacity()) window.submit(lastPageBytes, this::read);
        else responseMemory.whenAvailable(this::readNext);
    }

    private void read(Runnable done) {
        if (call.isCancelled()) {
            done.run();
            return;
        }
        // Ask for one key beyond the limit, to learn whether there are more.
        int wanted = limit - keys < Integer.MAX_VALUE ? (int) (limit - keys + 1) : 0;
        Bytes end = Requests.bytes(request.getEnd());
        var page = new RingRequest.Range(from, end, wanted, options.repair(), options.terms());
        replies.submit(page, RingReply.Found.class, call, done, this::sendPage);
    }

    /** Sends a page. If no response memory is free, drops it and reads it again later. */
    private void sendPage(RingReply.Found found) {
        lastPageBytes = bytes(found);
        window.onPage(lastPageBytes);
        if (!responseMemory.hasCapacity()) {
            responseMemory.whenAvailable(this::readNext);
            return;
        }
        List<RingReply.Item> items = found.items().stream().limit(limit - keys).toList();
        keys += items.size();
        boolean hasMore = items.size() < found.items().size();
        var page = page(items).setHeader(replies.ofPage(options, found));
        if (hasMore || found.next().isEmpty()) {
            Responses.send(call, page.setLast(true).setMore(hasMore).build());
            return;
        }
        // Even a page without keys tells the caller that this member still works on the range.
        call.onNext(page.build());
        from = found.next().get();
        options = options.forNextPage(found.session());
        // Read the next page in a later task, so that a long range does not block the event loop.
        responseMemory.whenAvailable(this::readNext);
    }

    private static long bytes(RingReply.Found found) {
        long bytes = 0;
        for (RingReply.Item item : found.items()) {
            bytes += item.key().size();
            for (Sibling value : item.values()) bytes += value.bytes();
        }
        return bytes;
    }

    private RangeResponse.Builder page(List<RingReply.Item> items) {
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
