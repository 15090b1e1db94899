package io.quorate.api.partition;

import io.quorate.call.KeyspaceErrors;
import io.quorate.call.Requests;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.RangeContent;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;
import io.quorate.v1.RangeSort;

import java.util.concurrent.atomic.LongAdder;

/**
 * Validates a range read that spans partitions, and starts the matching kind of merge. Runs on the
 * event loop.
 */
final class MergedRanges {

    /** The size of a page, in bytes of keys and values. */
    static final int PAGE_BYTES = 512 << 10;

    private MergedRanges() {}

    static void begin(
            SplitCall<RangeResponse> call,
            PartitionedKeyspace keyspace,
            RangeRequest request,
            LongAdder keysRead) {
        Requests.checkRange(request);
        if (comparesRevisions(request))
            throw KeyspaceErrors.needsOneGroup(
                    "a range at a revision, or by revisions",
                    "read the keys of one partition key, or leave the revisions out");
        var parts = new PartRequests(keyspace, request);
        if (request.getContent() == RangeContent.RANGE_CONTENT_COUNT) count(call, parts);
        else if (request.getSortValue() == 0 && request.getOrderValue() == 0)
            new KeyOrderMerge(call, parts, keysRead).begin();
        else new SortedMerge(call, parts, keysRead).begin();
    }

    private static boolean comparesRevisions(RangeRequest request) {
        return request.getContext().getLevel() == ConsistencyLevel.AT_REVISION
                || request.getSort() == RangeSort.RANGE_SORT_BY_CREATE_REVISION
                || request.getSort() == RangeSort.RANGE_SORT_BY_MOD_REVISION
                || (request.getMinModRevision()
                                | request.getMaxModRevision()
                                | request.getMinCreateRevision()
                                | request.getMaxCreateRevision())
                        != 0;
    }

    private static void count(SplitCall<RangeResponse> call, PartRequests parts) {
        call.askAll(
                parts.groups(),
                KvGrpc.getRangeMethod(),
                group -> parts.first(group).build(),
                counts -> {
                    long all = counts.stream().mapToLong(RangeResponse::getCount).sum();
                    boolean hasMore =
                            all > parts.limit() || counts.stream().anyMatch(RangeResponse::getMore);
                    call.finish(
                            RangeResponse.newBuilder()
                                    .setHeader(
                                            parts.header(
                                                    counts.stream()
                                                            .map(RangeResponse::getHeader)
                                                            .toList()))
                                    .setLast(true)
                                    .setMore(hasMore)
                                    .setCount(Math.min(all, parts.limit()))
                                    .build());
                });
    }
}
