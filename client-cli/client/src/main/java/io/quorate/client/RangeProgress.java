package io.quorate.client;

import com.google.protobuf.ByteString;

import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.RangeOrder;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeSort;
import io.quorate.v1.RequestContext;

import java.util.List;
import java.util.Optional;

/**
 * Tracks how much of a range read the caller has received, so that a new stream can resume at the
 * same revision. A read in ascending key order resumes at the last delivered key. Any other read
 * starts over and skips the delivered keys, as its result is small. Owned by the event loop.
 */
final class RangeProgress {

    private final RangeRequest whole;
    private final boolean isInKeyOrder;
    private Optional<Header> first = Optional.empty();
    private Bytes lastKey = Bytes.EMPTY;
    private ByteString revisions = ByteString.EMPTY;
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

    /** Records the revisions of a page, which has them only across partitions. */
    void arrived(ByteString ofPartitions) {
        revisions = ofPartitions;
    }

    /** Records that the caller has received a page. A key with siblings counts once. */
    void delivered(RangePage page) {
        if (first.isEmpty()) first = Optional.of(page.header());
        for (KeyValue kv : page.kvs()) {
            if (!kv.key().equals(lastKey)) keys++;
            lastKey = kv.key();
        }
    }

    /** The request for a new stream: the whole range at first, and later what remains of it. */
    RangeRequest nextRequest() {
        if (first.isEmpty()) return whole;
        RangeRequest.Builder rest = whole.toBuilder();
        if (!revisions.isEmpty()) {
            rest.getContextBuilder().setRevisions(revisions);
        } else if (first.get().quorum().isEmpty()) {
            rest.setContext(
                    RequestContext.newBuilder()
                            .setKeyspace(whole.getContext().getKeyspace())
                            .setKnowsPartitions(true)
                            .setLevel(ConsistencyLevel.AT_REVISION)
                            .setAtRevision(first.get().revision()));
        }
        isResumed = true;
        repeatedKeys = keys;
        if (!isInKeyOrder || keys == 0) return rest.build();
        if (whole.getLimit() > 0) rest.setLimit(whole.getLimit() - keys + 1);
        return rest.setStart(lastKey.byteString()).build();
    }

    /** Trims already delivered keys from a page. Empty if nothing new remains. */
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
        List<KeyValue> rest = kvs.subList(seen, kvs.size());
        return Optional.of(new RangePage(header, rest, page.last(), page.more(), page.count()));
    }
}
