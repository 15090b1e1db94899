package io.quorate.cli.verify;

import io.quorate.client.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.Keys;
import io.quorate.client.Kv;
import io.quorate.client.KvException;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.verify.Invocation;
import io.quorate.verify.Outcome;
import io.quorate.verify.Response;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs list reads and appends as one optimistic transaction. The transaction reads all its lists at
 * one revision, and writes only if no list has changed since; otherwise it starts again. A list is
 * the value of one key, with commas between the elements.
 *
 * @param keys maps the name of a list to its key
 * @param lease the lease that every key is attached to
 */
record ListTransactions(Function<String, Bytes> keys, long lease) {

    /** After this many conflicts a transaction gives up, and changes nothing. */
    private static final int ATTEMPTS_MAX = 50;

    /** The response to a read of a list. The list is empty if its key has no value. */
    static Response elements(Optional<Bytes> list) {
        Optional<String> text = list.map(OperationExecutor::text);
        return new Response.Elements(text.map(all -> List.of(all.split(","))).orElse(List.of()));
    }

    /**
     * Executes one step of a transaction: reads a list or appends to it. An append passes the
     * list's new value to {@code put}.
     */
    static Response step(Invocation step, Optional<Bytes> list, Consumer<Bytes> put) {
        if (!(step instanceof Invocation.Append append)) return elements(list);
        String before = list.map(all -> OperationExecutor.text(all) + ",").orElse("");
        put.accept(Bytes.utf8(before + append.element()));
        return new Response.Stored();
    }

    /**
     * Executes an append, or a transaction whose steps read lists and append to them. Sends one
     * request to read the lists, and a second request to write them. Returns {@code Outcome.Fail}
     * if the read request fails.
     *
     * @throws KvException if the write request fails
     */
    Outcome execute(Kv kv, Invocation invocation) {
        for (int i = 0; i < ATTEMPTS_MAX; i++) {
            Optional<Outcome> outcome = attempt(kv, invocation);
            if (outcome.isPresent()) return outcome.get();
        }
        return new Outcome.Fail();
    }

    /** Makes one attempt. Returns empty if another client has changed one of the lists. */
    private Optional<Outcome> attempt(Kv kv, Invocation invocation) {
        List<Bytes> lists = invocation.steps().stream().map(this::keyOf).distinct().toList();
        var reads = lists.stream().<Txn.Operation>map(key -> Txn.read(Keys.of(key))).toList();
        TxnResult result;
        try {
            result = kv.txn(new Txn(List.of(), reads, List.of()));
        } catch (KvException _) {
            // The read failed before any write was sent, so the transaction had no effect.
            return Optional.of(new Outcome.Fail());
        }
        Map<Bytes, Bytes> values = new HashMap<>();
        List<Compare> unchanged = new ArrayList<>();
        for (int i = 0; i < lists.size(); i++) {
            List<KeyValue> found = ((TxnResult.Read) result.results().get(i)).kvs();
            if (!found.isEmpty()) values.put(lists.get(i), found.getFirst().value());
            long revision = found.isEmpty() ? 0 : found.getFirst().modRevision();
            unchanged.add(Compare.unchangedSince(lists.get(i), revision));
        }
        Map<Bytes, Bytes> written = new LinkedHashMap<>();
        List<Response> responses = new ArrayList<>();
        for (Invocation step : invocation.steps()) {
            Bytes key = keyOf(step);
            Optional<Bytes> list = Optional.ofNullable(written.getOrDefault(key, values.get(key)));
            responses.add(step(step, list, longer -> written.put(key, longer)));
        }
        if (!written.isEmpty()) {
            List<Txn.Operation> puts = new ArrayList<>();
            written.forEach((key, value) -> puts.add(Txn.put(key, value, lease)));
            result = kv.txn(new Txn(unchanged, puts, List.of()));
            if (!result.succeeded()) return Optional.empty();
        }
        boolean isSingle = invocation instanceof Invocation.Append;
        Response response = isSingle ? responses.getFirst() : new Response.Each(responses);
        return Optional.of(new Outcome.Ok(response, result.header().revision()));
    }

    private Bytes keyOf(Invocation step) {
        return keys.apply(step.onlyKey().orElseThrow());
    }
}
