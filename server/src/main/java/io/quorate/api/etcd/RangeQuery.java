package io.quorate.api.etcd;

import com.google.protobuf.ByteString;

import io.quorate.call.EtcdError;
import io.quorate.etcd.Etcd;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.KeyValue;
import io.quorate.v1.RangeContent;
import io.quorate.v1.RangeOrder;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RequestContext;
import io.quorate.v1.TxnRead;

/**
 * Translates an etcd range request to Quorate's API. As in etcd, a negative limit or a negative
 * minimum revision counts as 0.
 */
record RangeQuery(Etcd.RangeRequest request, EtcdKeys keys) {

    private static final RequestContext EVENTUAL =
            RequestContext.newBuilder().setLevel(ConsistencyLevel.EVENTUAL).build();
    private static final RequestContext LINEARIZABLE =
            RequestContext.newBuilder().setLevel(ConsistencyLevel.LINEARIZABLE).build();

    /** Validates a range request. Throws etcd's error if it is invalid. */
    static RangeQuery of(Etcd.RangeRequest request) {
        var keys = new EtcdKeys(request.getKey(), request.getRangeEnd());
        if (request.getSortOrder() == Etcd.RangeRequest.SortOrder.UNRECOGNIZED
                || request.getSortTarget() == Etcd.RangeRequest.SortTarget.UNRECOGNIZED)
            throw EtcdError.INVALID_SORT.exception();
        return new RangeQuery(request, keys);
    }

    boolean isOfPast() {
        return request.getRevision() > 0;
    }

    boolean isLimited() {
        return request.getLimit() > 0;
    }

    /** Whether the order is anything other than ascending by key. */
    boolean isSorted() {
        return request.getSortTargetValue() != 0
                || request.getSortOrder() == Etcd.RangeRequest.SortOrder.DESCEND;
    }

    boolean isFiltered() {
        return (request.getMinModRevision()
                        | request.getMaxModRevision()
                        | request.getMinCreateRevision()
                        | request.getMaxCreateRevision())
                != 0;
    }

    /**
     * Whether the response has only a count and no keys: because the client asked for that, or
     * because a negative maximum revision matches no key.
     */
    boolean showsNoKeys() {
        return request.getCountOnly()
                || request.getMaxModRevision() < 0
                || request.getMaxCreateRevision() < 0;
    }

    /**
     * Whether the query is served by a get of a single key. A range that cannot contain any key,
     * such as [b, a), is also served by a get, because the response still needs a header.
     */
    boolean isGet() {
        return keys.isEmpty() || (keys.isOne() && !isFiltered());
    }

    GetRequest get() {
        return GetRequest.newBuilder().setContext(context()).setKey(keys.start()).build();
    }

    /** Converts the result of the {@link #get} request into an etcd range response. */
    Etcd.RangeResponse.Builder toEtcd(EtcdCall call, GetResponse found) {
        var response = Etcd.RangeResponse.newBuilder().setHeader(call.header(found.getHeader()));
        if (!found.hasKv() || keys.isEmpty()) return response;
        KeyValue kv = found.getKv();
        if (request.getKeysOnly()) kv = kv.toBuilder().clearValue().build();
        if (!showsNoKeys()) response.addKvs(EtcdKeys.toEtcd(kv));
        return response.setCount(1);
    }

    /** Translates the etcd range request into the Quorate read that fetches its keys. */
    TxnRead.Builder read() {
        var read = count().clearContent();
        if (request.getKeysOnly()) read.setContent(RangeContent.RANGE_CONTENT_KEYS);
        if (request.getSortOrder() == Etcd.RangeRequest.SortOrder.DESCEND)
            read.setOrder(RangeOrder.RANGE_ORDER_DESCENDING);
        return read.setLimit(Math.max(0, request.getLimit()))
                .setSortValue(request.getSortTargetValue())
                .setMinModRevision(Math.max(0, request.getMinModRevision()))
                .setMaxModRevision(request.getMaxModRevision())
                .setMinCreateRevision(Math.max(0, request.getMinCreateRevision()))
                .setMaxCreateRevision(request.getMaxCreateRevision());
    }

    /** The read that counts the range's keys. As in etcd, the count ignores limit and filters. */
    TxnRead.Builder count() {
        var read = TxnRead.newBuilder().setContent(RangeContent.RANGE_CONTENT_COUNT);
        return keys.isOne() ? read.setKey(keys.start()) : read.setRange(keys.range());
    }

    /** Converts a transaction's read into a standalone range request. */
    static RangeRequest alone(TxnRead.Builder read, RequestContext context) {
        ByteString key = read.getKey();
        return RangeRequest.newBuilder()
                .setContext(context)
                .setStart(read.hasKey() ? key : read.getRange().getStart())
                .setEnd(read.hasKey() ? key.concat(EtcdKeys.ZERO) : read.getRange().getEnd())
                .setLimit(read.getLimit())
                .setContent(read.getContent())
                .setSort(read.getSort())
                .setOrder(read.getOrder())
                .setMinModRevision(read.getMinModRevision())
                .setMaxModRevision(read.getMaxModRevision())
                .setMinCreateRevision(read.getMinCreateRevision())
                .setMaxCreateRevision(read.getMaxCreateRevision())
                .build();
    }

    RequestContext context() {
        if (isOfPast()) return at(request.getRevision());
        return request.getSerializable() ? EVENTUAL : LINEARIZABLE;
    }

    static RequestContext at(long revision) {
        return RequestContext.newBuilder()
                .setLevel(ConsistencyLevel.AT_REVISION)
                .setAtRevision(revision)
                .build();
    }
}
