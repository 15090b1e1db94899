package io.quorate.client;

import com.google.protobuf.ByteString;

import io.quorate.v1.DeleteRequest;
import io.quorate.v1.GetRequest;
import io.quorate.v1.MultiTxnRequest;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RangeContent;
import io.quorate.v1.RangeOrder;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeSort;
import io.quorate.v1.RequestContext;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.UpdateRequest;
import io.quorate.v1.WatchFilter;
import io.quorate.v1.WatchRequest;

/** Builds the protocol's requests, and refuses those that are too large for a server. */
final class Requests {

    private Requests() {}

    static PutRequest put(RequestContext context, Bytes key, Bytes value, KeyExpiry expiry) {
        checkKey(key);
        return PutRequest.newBuilder()
                .setContext(context)
                .setKey(key.byteString())
                .setValue(checked(value))
                .setLease(expiry.lease())
                .setTtlMs(expiry.ttlMs())
                .build();
    }

    private static ByteString checked(Bytes value) {
        if (value.size() > Limits.VALUE_BYTES_MAX) {
            int max = Limits.VALUE_BYTES_MAX;
            throw KvException.invalid("a value is at most " + max + " bytes, not " + value.size());
        }
        return value.byteString();
    }

    /** Builds an update request. The caller adds the request context. */
    static UpdateRequest update(Bytes key, Update update) {
        checkKey(key);
        var request = UpdateRequest.newBuilder().setKey(key.byteString());
        if (update instanceof Update.Increment increment)
            return request.setIncrement(increment.amount()).build();
        if (update instanceof Update.Remove remove)
            return request.setRemove(checked(remove.element())).build();
        var add = (Update.Add) update;
        if (!add.ttl().isZero()) request.setTtlMs(KeyExpiry.of(add.ttl()).ttlMs());
        return request.setAdd(checked(add.element())).build();
    }

    static GetRequest get(RequestContext context, Bytes key) {
        checkKey(key);
        return GetRequest.newBuilder().setContext(context).setKey(key.byteString()).build();
    }

    static DeleteRequest delete(RequestContext context, Keys keys) {
        var request = DeleteRequest.newBuilder().setContext(context);
        if (keys instanceof Keys.One one) checkKey(one.key());
        return TxnWire.select(keys, request::setKey, request::setRange).build();
    }

    static TxnRequest txn(RequestContext context, Txn txn) {
        return TxnRequest.newBuilder().setContext(context).setTxn(TxnWire.txn(txn)).build();
    }

    /** Begins the request of a transaction across keyspaces. The caller adds the context. */
    static MultiTxnRequest.Builder multiTxn(MultiTxn txn) {
        if (txn.parts().isEmpty()) throw KvException.invalid("a transaction has at least one part");
        var request = MultiTxnRequest.newBuilder();
        for (MultiTxn.Part part : txn.parts())
            request.addPartsBuilder().setKeyspace(part.keyspace()).setTxn(TxnWire.txn(part.txn()));
        return request;
    }

    static RangeRequest range(RequestOptions options, RangeQuery query) {
        return whole(options, query).setContent(TxnWire.content(query.content())).build();
    }

    static RangeRequest list(RequestOptions options, ListQuery query) {
        var keys = RangeQuery.between(query.start(), query.prefix().prefixEnd());
        return whole(options, keys.limitedTo(query.limit()))
                .setContent(RangeContent.RANGE_CONTENT_KEYS)
                .setDelimiter(query.delimiter().byteString())
                .setPrefixBytes(query.prefix().size())
                .build();
    }

    static RangeRequest count(RequestOptions options, RangeQuery query) {
        return whole(options, query).setContent(RangeContent.RANGE_CONTENT_COUNT).build();
    }

    private static RangeRequest.Builder whole(RequestOptions options, RangeQuery query) {
        return RangeRequest.newBuilder()
                .setContext(options.context())
                .setStart(query.start().byteString())
                .setEnd(query.end().byteString())
                .setLimit(query.limit())
                .setSort(sort(query.order().by()))
                .setOrder(order(query.order().direction()))
                .setMinModRevision(query.revisions().minMod())
                .setMaxModRevision(query.revisions().maxMod())
                .setMinCreateRevision(query.revisions().minCreate())
                .setMaxCreateRevision(query.revisions().maxCreate());
    }

    static WatchRequest watch(RequestContext context, WatchQuery query) {
        var request =
                WatchRequest.newBuilder()
                        .setContext(context)
                        .setPrevious(query.previous() == WatchQuery.Previous.SHOWN)
                        .setProgressMs(query.progress().toMillis());
        TxnWire.select(query.keys(), request::setKey, request::setRange);
        switch (query.kinds()) {
            case ALL -> {}
            case PUTS -> request.addFilters(WatchFilter.NO_DELETE);
            case DELETES -> request.addFilters(WatchFilter.NO_PUT);
        }
        return request.build();
    }

    static RangeSort sort(RangeQuery.SortBy by) {
        return switch (by) {
            case KEY -> RangeSort.RANGE_SORT_BY_KEY;
            case VERSION -> RangeSort.RANGE_SORT_BY_VERSION;
            case CREATE_REVISION -> RangeSort.RANGE_SORT_BY_CREATE_REVISION;
            case MOD_REVISION -> RangeSort.RANGE_SORT_BY_MOD_REVISION;
            case VALUE -> RangeSort.RANGE_SORT_BY_VALUE;
        };
    }

    static RangeOrder order(RangeQuery.Direction direction) {
        return switch (direction) {
            case ASCENDING -> RangeOrder.RANGE_ORDER_ASCENDING;
            case DESCENDING -> RangeOrder.RANGE_ORDER_DESCENDING;
        };
    }

    private static void checkKey(Bytes key) {
        if (key.isEmpty() || key.size() > Limits.KEY_BYTES_MAX) {
            throw KvException.invalid(
                    "a key is 1 to " + Limits.KEY_BYTES_MAX + " bytes, not " + key.size());
        }
    }
}
