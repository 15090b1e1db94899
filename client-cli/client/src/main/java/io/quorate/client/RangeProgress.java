package io.quorate.client;

import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.RangeOrder;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeSort;
import io.quorate.v1.RequestContext;

import java.util.List;
import java.util.Optional;

/**
 * What the caller has of a range, so that another stream can go on from there, at the same
 * revision. In the order of the keys, that stream begins at the last key that the caller has. In
 * any other order a range is small, and the stream repeats all of it. Owned by the event loop.
 */
final class RangeProgress {

    private final RangeRequest whole;
    private final boolean isInKeyOrder;
    private Optional<Header> first = Optional.empty();
    private Bytes lastKey = Bytes.EMPTY;
    private long keys;
    private long repeatedKeys;
    private boolean isResumed;

    RangeProgress(RangeRequest whole) {
        this.whole = whole;
        this.isInKeyOrder =
                whole.getSort() == RangeSort.RANGE_SORT_BY_KEY
                        && whole.getOrder() == RangeOrder.RANGE_ORDER_ASCENDING;
    }

    boolean hasBegun() {
        return first.isPresent();
    }

    /** The caller has a page. A key with siblings counts once. */
    void delivered(RangePage page) {
        if (first.isEmpty()) first = Optional.of(page.header());
        for (KeyValue kv : page.kvs()) {
            if (!kv.key().equals(lastKey)) keys++;
            lastKey = kv.key();
        }
    }

    /** A stream begins. Returns its request. */
    RangeRequest nextRequest() {
        if (first.isEmpty()) return whole;
        RangeRequest.Builder rest = whole.toBuilder();
        if (first.get().quorum().isEmpty()) {
            rest.setContext(
                    RequestContext.newBuilder()
                            .setKeyspace(whole.getContext().getKeyspace())
                            .setLevel(ConsistencyLevel.AT_REVISION)
                            .setAtRevision(first.get().revision()));
        }
        isResumed = true;
        repeatedKeys = keys;
        if (!isInKeyOrder || keys == 0) return rest.build();
        if (whole.getLimit() > 0) rest.setLimit(whole.getLimit() - keys + 1);
        return rest.setStart(lastKey.byteString()).build();
    }

    /** A page of the current stream, without what the caller has. Empty if that is all of it. */
    Optional<RangePage> unseen(RangePage page) {
        if (!isResumed) return Optional.of(page);
        List<KeyValue> kvs = page.kvs();
        int seen =
                isInKeyOrder
                        ? (int) kvs.stream().takeWhile(kv -> kv.key().equals(lastKey)).count()
                        : (int) Math.min(repeatedKeys, kvs.size());
        if (!isInKeyOrder) repeatedKeys -= seen;
        if (seen == kvs.size() && !page.last()) return Optional.empty();
        Header header = page.header().quorum().isPresent() ? page.header() : first.orElseThrow();
        return Optional.of(
                new RangePage(
                        header,
                        kvs.subList(seen, kvs.size()),
                        page.last(),
                        page.more(),
                        page.count()));
    }
}
