package io.quorate.api.ring;

import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.call.FolderWalk;
import io.quorate.call.Requests;
import io.quorate.call.memory.ResponseBudget;
import io.quorate.core.Bytes;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.transport.Payloads;
import io.quorate.transport.Responses;
import io.quorate.v1.KeyValue;
import io.quorate.v1.RangeContent;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Streams a quorum keyspace's key range in pages, at the client's pace. Runs on the event loop. */
final class RingRangeStream {

    /**
     * How many keys the first read asks for, and the minimum for later reads, if the range has a
     * delimiter. With the delimiter "/", the keys "a/1" and "a/2" are listed as one result, "a/".
     * The number is small because one key under "a/" is enough to produce that result.
     */
    private static final int KEYS_AFTER_FOLDER = 4;

    private static final int KEYS_BETWEEN_FOLDERS_MAX = 1_024;

    private final RangeRequest request;
    private final FolderWalk folders;
    private final ServerCallStreamObserver<RangeResponse> call;
    private final RingResponses replies;
    private final ResponseBudget responseMemory;
    private final PageWindow window;
    private final long limit;
    private RingRequestOptions options;
    private Bytes from;

    /**
     * For a range with a delimiter, the point that the listing has reached. Keys and common
     * prefixes (such as "a/") that sort before this value are skipped: they were already listed, or
     * lie before the range.
     */
    private Bytes unlisted;

    /**
     * How many keys the next read asks for, if the range has a delimiter. Normally twice the number
     * of entries listed from the previous read. An entry is a key or a common prefix: with the
     * delimiter "/", the keys "a/1" and "a/2" are listed as the one entry "a/".
     */
    private int keysAhead = KEYS_AFTER_FOLDER;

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
        this.folders = new FolderWalk(request);
        this.from = Requests.bytes(request.getStart());
        this.unlisted = from;
        this.limit = Requests.limit(request.getLimit());
    }

    /** One key-value pair for each sibling (concurrently written value) of a key. */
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
        // Without a cancel handler, gRPC throws when a page is sent to a cancelled call.
        call.setOnCancelHandler(() -> {});
        call.setOnReadyHandler(() -> {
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
        if (!folders.isOff()) wanted = keysAhead;
        Bytes end = Requests.bytes(request.getEnd());
        var page = new RingRequest.Range(from, end, wanted, options.repair(), options.terms());
        replies.submit(page, RingReply.Found.class, call, done, this::sendPage);
    }

    /**
     * Sends a page of keys. If the node's memory for unread responses is full, drops the page and
     * reads it again once memory is free.
     */
    private void sendPage(RingReply.Found found) {
        lastPageBytes = bytes(found);
        window.onPage(lastPageBytes);
        if (!responseMemory.hasCapacity()) {
            responseMemory.whenAvailable(this::readNext);
            return;
        }
        List<RingReply.Item> listed = firstOfEachFolder(found.items());
        List<RingReply.Item> items = listed.stream().limit(limit - keys).toList();
        keys += items.size();
        boolean hasMore = items.size() < listed.size();
        Optional<Bytes> next = found.next().flatMap(this::resumeAt);
        var page = page(items).setHeader(replies.ofPage(options, found));
        if (hasMore || next.isEmpty()) {
            Responses.send(call, page.setLast(true).setMore(hasMore).build());
            return;
        }
        // Send the page even if it has no keys, to show the client that the read is making
        // progress.
        call.onNext(page.build());
        from = next.get();
        options = options.forNextPage(found.session());
        // Read the next page in a later task, so that a long range does not block the event loop.
        responseMemory.whenAvailable(this::readNext);
    }

    /**
     * Removes the keys that add nothing to a listing with a delimiter. With the delimiter "/", the
     * keys "a/1" and "a/2" are listed as one result, "a/", so only "a/1" is kept. Both keys are
     * removed if "a/" was already listed, or if "a/" sorts before the start of the range.
     */
    private List<RingReply.Item> firstOfEachFolder(List<RingReply.Item> items) {
        if (folders.isOff()) return items;
        List<RingReply.Item> firsts = new ArrayList<>();
        for (RingReply.Item item : items) {
            Bytes name =
                    folders.folderOf(item.key())
                            .map(folder -> Requests.bytes(folder.getKey()))
                            .orElse(item.key());
            if (name.compareTo(unlisted) < 0) continue;
            firsts.add(item);
            unlisted = name.successor();
        }
        keysAhead = Math.clamp(2L * firsts.size(), KEYS_AFTER_FOLDER, KEYS_BETWEEN_FOLDERS_MAX);
        // The read found only deleted keys, so there are no results from which to estimate the next
        // read's size. Ask for the maximum number of keys.
        if (items.isEmpty()) keysAhead = KEYS_BETWEEN_FOLDERS_MAX;
        return firsts;
    }

    /**
     * The key at which the next read starts; empty if the range is finished.
     *
     * <p>With a delimiter such as "/", the keys "a/1" and "a/2" are listed as one result, "a/".
     * Once "a/" has been listed, the next read skips the remaining keys under it. If only deleted
     * keys were found under "a/" so far, nothing is skipped, because a live key could follow.
     */
    private Optional<Bytes> resumeAt(Bytes next) {
        if (folders.isOff()) return Optional.of(next);
        return folders.resumeAt(unlisted).map(first -> first.compareTo(next) > 0 ? first : next);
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
        if (request.getContent() == RangeContent.RANGE_CONTENT_COUNT) return page.setCount(keys);
        for (RingReply.Item item : items) {
            Optional<KeyValue> folder = folders.folderOf(item.key());
            if (folder.isPresent()) page.addKvs(folder.get());
            else if (request.getContent() == RangeContent.RANGE_CONTENT_KEYS)
                page.addKvs(key(item));
            else page.addAllKvs(values(item));
        }
        return page;
    }
}
