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
import io.quorate.verify.Response;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Reads lists and appends to them in one transaction. It reads all lists at one revision, and
 * writes only if none of them has changed since; otherwise it starts again. A list is the value of
 * one key, with commas between its elements. Thread-safe.
 */
final class ListTransactions {

    /**
     * The most attempts. After this many conflicts the transaction gives up and changes nothing.
     */
    private static final int ATTEMPTS_MAX = 50;

    private final Function<String, Bytes> keys;
    private final long lease;

    ListTransactions(Function<String, Bytes> keys, long lease) {
        this.keys = keys;
        this.lease = lease;
    }

    /** The elements of a list; none if the key does not exist. */
    static List<String> elements(Optional<KeyValue> found) {
        return found.map(kv -> OperationExecutor.text(kv.value()))
                .map(value -> List.of(value.split(",")))
                .orElse(List.of());
    }

    /**
     * The transaction succeeded.
     *
     * @param responses one for each step
     * @param revision the revision that it made or, without an append, the one that it read
     */
    record Done(List<Response> responses, long revision) {}

    /**
     * Does the steps, each of which reads a list or appends to one.
     *
     * @return empty if the transaction gave up: it has no effect and never will
     * @throws KvException if the outcome is unknown or a request failed
     */
    Optional<Done> execute(Kv kv, List<Invocation> steps) {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            Attempt attempted = new Attempt(steps);
            Optional<Done> done = attempted.execute(kv);
            if (done.isPresent() || attempted.isGivenUp()) return done;
        }
        return Optional.empty();
    }

    /** One attempt. */
    private final class Attempt {

        private final List<Invocation> steps;
        private final Map<String, List<String>> lists = new LinkedHashMap<>();
        private final Map<String, Long> revisions = new LinkedHashMap<>();
        private final Set<String> appendedTo = new LinkedHashSet<>();
        private boolean isGivenUp;

        Attempt(List<Invocation> steps) {
            this.steps = steps;
            for (Invocation step : steps) lists.put(step.onlyKey().orElseThrow(), List.of());
        }

        boolean isGivenUp() {
            return isGivenUp;
        }

        Optional<Done> execute(Kv kv) {
            long seenAt;
            try {
                seenAt = read(kv);
            } catch (KvException _) {
                // Give up: so far the transaction has only read, so it has no effect even if the
                // read's outcome is unknown.
                isGivenUp = true;
                return Optional.empty();
            }
            List<Response> responses = steps.stream().map(this::step).toList();
            if (appendedTo.isEmpty()) return Optional.of(new Done(responses, seenAt));
            TxnResult written = kv.txn(writing());
            return written.succeeded()
                    ? Optional.of(new Done(responses, written.header().revision()))
                    : Optional.empty();
        }

        private long read(Kv kv) {
            List<Txn.Operation> reads = new ArrayList<>();
            for (String list : lists.keySet()) reads.add(Txn.read(Keys.of(keys.apply(list))));
            TxnResult result = kv.txn(new Txn(List.of(), reads, List.of()));
            int i = 0;
            for (var list : lists.entrySet()) {
                var found = ((TxnResult.Read) result.results().get(i++)).kvs().stream().findFirst();
                list.setValue(elements(found));
                revisions.put(list.getKey(), found.map(KeyValue::modRevision).orElse(0L));
            }
            return result.header().revision();
        }

        private Response step(Invocation step) {
            String list = step.onlyKey().orElseThrow();
            if (!(step instanceof Invocation.Append append)) {
                return new Response.Elements(lists.get(list));
            }
            List<String> longer = new ArrayList<>(lists.get(list));
            longer.add(append.element());
            lists.put(list, longer);
            appendedTo.add(list);
            return new Response.Stored();
        }

        private Txn writing() {
            List<Compare> compares = new ArrayList<>();
            revisions.forEach(
                    (list, revision) ->
                            compares.add(Compare.unchangedSince(keys.apply(list), revision)));
            List<Txn.Operation> puts = new ArrayList<>();
            for (String list : appendedTo) {
                Bytes value = Bytes.utf8(String.join(",", lists.get(list)));
                puts.add(Txn.put(keys.apply(list), value, lease));
            }
            return new Txn(compares, puts, List.of());
        }
    }
}
