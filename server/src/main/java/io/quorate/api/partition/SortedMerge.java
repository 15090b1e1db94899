package io.quorate.api.partition;

import com.google.protobuf.ByteString;

import io.quorate.call.GrpcErrors;
import io.quorate.core.command.Limits;
import io.quorate.core.engine.GroupId;
import io.quorate.v1.KeyValue;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.RangeContent;
import io.quorate.v1.RangeOrder;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;
import io.quorate.v1.RangeSort;
import io.quorate.v1.ResponseHeader;

import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;

/**
 * Serves a range read across partitions when the requested order is not ascending by key. Reads the
 * partitions one at a time, and keeps only the keys that sort first, up to the request's limit. The
 * kept keys are subject to the same size limit as any sorted range, {@link
 * Limits#SORTED_BYTES_MAX}.
 */
final class SortedMerge {

    /** The estimated memory overhead of each kept entry, on top of its key and value bytes. */
    private static final int ENTRY_BYTES = 128;

    private final SplitCall<RangeResponse> call;
    private final PartRequests parts;
    private final LongAdder keysRead;
    private final TreeSet<KeyValue> kept;
    private final SortedMap<Integer, ResponseHeader> headers = new TreeMap<>();
    private long bytes;
    private boolean hasMore;

    SortedMerge(SplitCall<RangeResponse> call, PartRequests parts, LongAdder keysRead) {
        this.call = call;
        this.parts = parts;
        this.keysRead = keysRead;
        this.kept = new TreeSet<>(order(parts.whole));
    }

    private static Comparator<KeyValue> order(RangeRequest request) {
        Comparator<ByteString> unsigned = ByteString.unsignedLexicographicalComparator();
        Comparator<KeyValue> byKey = Comparator.comparing(KeyValue::getKey, unsigned);
        Comparator<KeyValue> by =
                switch (request.getSort()) {
                    case RANGE_SORT_BY_VERSION -> Comparator.comparingLong(KeyValue::getVersion);
                    case RANGE_SORT_BY_VALUE -> Comparator.comparing(KeyValue::getValue, unsigned);
                    default -> byKey;
                };
        return (request.getOrder() == RangeOrder.RANGE_ORDER_DESCENDING ? by.reversed() : by)
                .thenComparing(byKey);
    }

    void begin() {
        holdMemory();
        read(parts.groups().iterator());
    }

    private void read(Iterator<GroupId> groups) {
        if (!groups.hasNext()) {
            send();
            return;
        }
        GroupId group = groups.next();
        RangeRequest.Builder request = parts.first(group);
        if (request.getSort() == RangeSort.RANGE_SORT_BY_VALUE) request.clearContent();
        call.read(group, KvGrpc.getRangeMethod(), request.build(), this::keep, () -> read(groups));
    }

    private void keep(RangeResponse page) {
        headers.putIfAbsent(page.getHeader().getGroup(), page.getHeader());
        hasMore |= page.getMore();
        keysRead.add(page.getKvsCount());
        for (KeyValue kv : page.getKvsList()) {
            kept.add(kv);
            bytes += bytesOf(kv);
            if (kept.size() <= parts.limit()) continue;
            bytes -= bytesOf(kept.removeLast());
            hasMore = true;
        }
        if (bytes > Limits.SORTED_BYTES_MAX) throw GrpcErrors.tooMuchToSort();
        holdMemory();
    }

    private void holdMemory() {
        call.memory.hold(Math.toIntExact(bytes >> 20) + 1);
    }

    private static long bytesOf(KeyValue kv) {
        return (long) ENTRY_BYTES + kv.getKey().size() + kv.getValue().size();
    }

    /**
     * Sends the merged result as pages, without waiting for the client between pages. Memory use
     * stays bounded, because each page counts toward the node's memory limit for responses until
     * the client has read that page.
     */
    private void send() {
        boolean hasValues = parts.whole.getContent() != RangeContent.RANGE_CONTENT_KEYS;
        var page =
                RangeResponse.newBuilder().setHeader(parts.header(List.copyOf(headers.values())));
        long pageBytes = 0;
        for (KeyValue kv : kept) {
            if (pageBytes >= MergedRanges.PAGE_BYTES) {
                call.send(page.build());
                page.clearKvs();
                pageBytes = 0;
            }
            page.addKvs(hasValues ? kv : kv.toBuilder().clearValue().build());
            pageBytes += bytesOf(kv);
        }
        call.finish(page.setLast(true).setMore(hasMore).build());
    }
}
