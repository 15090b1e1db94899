package io.quorate.cli.verify;

import io.quorate.client.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.DeleteResult;
import io.quorate.client.GetResult;
import io.quorate.client.Header;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.client.KvException;
import io.quorate.client.PutResult;
import io.quorate.client.RangeQuery;
import io.quorate.client.RangeResult;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.verify.Condition;
import io.quorate.verify.Invocation;
import io.quorate.verify.Outcome;
import io.quorate.verify.Response;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Sends a consistency test's operations to a cluster, and returns their outcomes. All of the test's
 * keys share one prefix and one lease. When the lease ends, the cluster deletes the keys, and
 * refuses any put that arrives afterwards. Thread-safe.
 */
final class OperationExecutor {

    private final String prefix;
    private final long lease;
    private final ListTransactions lists;
    private final Map<String, Long> readsByNode = new ConcurrentSkipListMap<>();

    /**
     * Creates an executor that prepends {@code prefix} to each key that it sends to the cluster.
     * The recorded operations have the keys without the prefix.
     */
    OperationExecutor(String prefix, long lease) {
        this.prefix = prefix;
        this.lease = lease;
        this.lists = new ListTransactions(this::key, lease);
    }

    Map<String, Long> readsByNode() {
        return readsByNode;
    }

    /** Executes an operation once. A failure is returned as an outcome, not thrown. */
    Outcome execute(Kv kv, Invocation invocation) {
        try {
            return switch (invocation) {
                case Invocation.Get get -> found(kv.get(key(get.key())));
                case Invocation.Put put ->
                        stored(kv.put(key(put.key()), Bytes.utf8(put.value()), lease));
                case Invocation.Delete delete -> delete(kv, delete);
                case Invocation.PutIf putIf -> stored(kv.txn(txn(putIf)));
                case Invocation.Range range -> range(kv, range);
                case Invocation.ReadList read -> readList(kv, read);
                case Invocation.Append _, Invocation.Transaction _ -> lists.execute(kv, invocation);
                case Invocation.Add _, Invocation.ReadCounter _ ->
                        throw new IllegalArgumentException("no counters are drawn");
            };
        } catch (KvException why) {
            return outcome(invocation, why);
        }
    }

    /**
     * The outcome to record for an operation that threw: failed, or unknown if it is a write that
     * may have taken effect.
     */
    static Outcome outcome(Invocation invocation, KvException why) {
        return switch (why.outcome()) {
            case NOT_DONE -> new Outcome.Fail();
            case DONE, UNKNOWN -> invocation.isRead() ? new Outcome.Fail() : new Outcome.Unknown();
        };
    }

    Bytes key(String name) {
        return Bytes.utf8(prefix + name);
    }

    /**
     * Decodes a value as UTF-8. The workloads write only valid UTF-8, so an invalid value must be
     * corrupt. Such a value is returned as a placeholder text, which the checkers reject.
     */
    static String text(Bytes bytes) {
        return bytes.text().orElseGet(() -> "bytes-" + bytes.toString().replace(' ', '-'));
    }

    private static Outcome ok(Response response, Header header) {
        return new Outcome.Ok(response, header.revision());
    }

    private Outcome read(Response response, Header header) {
        readsByNode.merge(header.node(), 1L, Long::sum);
        return ok(response, header);
    }

    Outcome found(GetResult result) {
        if (result.kv().isEmpty()) return read(new Response.Absent(), result.header());
        KeyValue kv = result.kv().get();
        return read(new Response.Found(text(kv.value()), kv.modRevision()), result.header());
    }

    static Outcome stored(PutResult result) {
        return ok(new Response.Stored(), result.header());
    }

    static Outcome stored(TxnResult result) {
        Response response = result.succeeded() ? new Response.Stored() : new Response.NotStored();
        return ok(response, result.header());
    }

    private Outcome delete(Kv kv, Invocation.Delete delete) {
        DeleteResult result = kv.delete(key(delete.key()));
        Response response = result.deleted() ? new Response.Deleted() : new Response.Absent();
        return ok(response, result.header());
    }

    Txn txn(Invocation.PutIf putIf) {
        Bytes key = key(putIf.key());
        Compare compare =
                switch (putIf.condition()) {
                    case Condition.IsAbsent _ -> Compare.absent(key);
                    case Condition.HasRevision(long revision) ->
                            Compare.unchangedSince(key, revision);
                    case Condition.HasValue(String value) -> Compare.holds(key, Bytes.utf8(value));
                };
        return Txn.when(compare).then(write(putIf.key(), putIf.value()));
    }

    Txn.Put write(String name, String value) {
        return Txn.put(key(name), Bytes.utf8(value), lease);
    }

    private Outcome range(Kv kv, Invocation.Range range) {
        RangeResult result = kv.range(RangeQuery.between(key(range.start()), key(range.end())));
        List<Response.Pair> pairs = new ArrayList<>();
        for (KeyValue found : result.kvs()) {
            String whole = text(found.key());
            String name = whole.startsWith(prefix) ? whole.substring(prefix.length()) : whole;
            pairs.add(new Response.Pair(name, text(found.value()), found.modRevision()));
        }
        return read(new Response.Pairs(pairs), result.header());
    }

    private Outcome readList(Kv kv, Invocation.ReadList read) {
        GetResult result = kv.get(key(read.key()));
        return read(ListTransactions.elements(result.kv().map(KeyValue::value)), result.header());
    }
}
