package io.quorate.verify.revision;

import io.quorate.verify.Condition;
import io.quorate.verify.Invocation;
import io.quorate.verify.Level;
import io.quorate.verify.Response;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** A sequential model of the whole store: the content of all keys during a {@link Replay}. */
final class Rows {

    private final NavigableMap<String, Response.Found> values = new TreeMap<>();
    private final Map<String, List<String>> lists = new HashMap<>();
    private final Map<String, Long> sums = new HashMap<>();

    Optional<Response.Found> value(String key) {
        return Optional.ofNullable(values.get(key));
    }

    void setValue(String key, Optional<Response.Found> row) {
        if (row.isPresent()) values.put(key, row.get());
        else values.remove(key);
    }

    List<String> list(String key) {
        return lists.computeIfAbsent(key, none -> new ArrayList<>());
    }

    private long sum(String key) {
        return sums.getOrDefault(key, 0L);
    }

    /**
     * Whether a correct store with these rows could give this response to the step. Increments with
     * an unknown outcome may have added between {@code low} and {@code high} to the counter.
     */
    boolean explains(Invocation step, Response response, long low, long high) {
        return switch (step) {
            case Invocation.Get(String key, Level level) ->
                    value(key)
                            .map(row -> agree(row, response))
                            .orElseGet(() -> response instanceof Response.Absent);
            case Invocation.Put _, Invocation.Append _ -> response instanceof Response.Stored;
            case Invocation.Delete(String key) ->
                    values.containsKey(key)
                            ? response instanceof Response.Deleted
                            : response instanceof Response.Absent;
            case Invocation.PutIf(String key, Condition condition, String value) ->
                    response instanceof Response.Stored
                            ? mayHold(key, condition)
                            : !mustHold(key, condition);
            case Invocation.ReadList(String key, Level level) ->
                    response instanceof Response.Elements(List<String> elements)
                            && elements.equals(list(key));
            case Invocation.Add(String key, long delta) ->
                    response instanceof Response.Stored
                            || isSum(response, sum(key) + delta, low, high);
            case Invocation.ReadCounter read -> isSum(response, sum(read.key()), low, high);
            case Invocation.Range(String start, String end, Level level) ->
                    response instanceof Response.Pairs(List<Response.Pair> pairs)
                            && agree(start, end, pairs);
            case Invocation.Transaction transaction ->
                    throw new IllegalArgumentException("a step is no transaction");
        };
    }

    private static boolean isSum(Response response, long sum, long low, long high) {
        return response instanceof Response.Sum(long returned)
                && returned >= sum + low
                && returned <= sum + high;
    }

    private static boolean agree(Response.Found row, Response response) {
        return response instanceof Response.Found(String value, long modRevision)
                && value.equals(row.value())
                && (modRevision == 0 || row.modRevision() == 0 || modRevision == row.modRevision());
    }

    private boolean agree(String start, String end, List<Response.Pair> pairs) {
        var within = within(start, end);
        if (within.size() != pairs.size()) return false;
        int i = 0;
        for (Map.Entry<String, Response.Found> row : within.entrySet()) {
            Response.Pair pair = pairs.get(i++);
            var found = new Response.Found(pair.value(), pair.modRevision());
            if (!pair.key().equals(row.getKey()) || !agree(row.getValue(), found)) return false;
        }
        return true;
    }

    private NavigableMap<String, Response.Found> within(String start, String end) {
        return end.isEmpty() ? values.tailMap(start, true) : values.subMap(start, true, end, false);
    }

    /** Splits a range response into one response for each key. An omitted key counts as absent. */
    Map<String, Response> keyByKey(Invocation.Range range, Response.Pairs reply) {
        Map<String, Response> returned = new TreeMap<>();
        for (String key : within(range.start(), range.end()).keySet()) {
            returned.put(key, new Response.Absent());
        }
        for (Response.Pair pair : reply.pairs()) {
            returned.put(pair.key(), new Response.Found(pair.value(), pair.modRevision()));
        }
        return returned;
    }

    /** Whether a condition may hold. A key whose revision is unknown matches any revision. */
    boolean mayHold(String key, Condition condition) {
        Optional<Response.Found> row = value(key);
        return switch (condition) {
            case Condition.IsAbsent absent -> row.isEmpty();
            case Condition.HasValue(String value) ->
                    row.map(Response.Found::value).filter(value::equals).isPresent();
            case Condition.HasRevision(long modRevision) ->
                    row.map(Response.Found::modRevision)
                            .filter(known -> known == modRevision || known == 0)
                            .isPresent();
        };
    }

    private boolean mustHold(String key, Condition condition) {
        boolean isUncertain =
                condition instanceof Condition.HasRevision
                        && value(key).filter(row -> row.modRevision() == 0).isPresent();
        return !isUncertain && mayHold(key, condition);
    }

    void apply(Invocation step, long revision) {
        switch (step) {
            case Invocation.Put(String key, String value) ->
                    values.put(key, new Response.Found(value, revision));
            case Invocation.PutIf(String key, Condition condition, String value) ->
                    values.put(key, new Response.Found(value, revision));
            case Invocation.Delete(String key) -> values.remove(key);
            case Invocation.Append(String key, String element) -> list(key).add(element);
            case Invocation.Add(String key, long delta) -> sums.merge(key, delta, Long::sum);
            case Invocation.Get _, Invocation.ReadList _ -> {}
            case Invocation.ReadCounter _, Invocation.Range _ -> {}
            case Invocation.Transaction transaction ->
                    throw new IllegalArgumentException("a step is no transaction");
        }
    }

    /** Adopts the state that an incorrect read returned, so that a fault is reported only once. */
    void believe(Invocation step, Response response) {
        if (step instanceof Invocation.Get get) {
            if (response instanceof Response.Found found) values.put(get.key(), found);
            else values.remove(get.key());
        } else if (step instanceof Invocation.ReadList read
                && response instanceof Response.Elements list) {
            lists.put(read.key(), new ArrayList<>(list.elements()));
        } else if (step instanceof Invocation.ReadCounter read
                && response instanceof Response.Sum sum) {
            sums.put(read.key(), sum.sum());
        }
    }

    /** The current content of the step's keys, for an anomaly's message. */
    String describe(Invocation step) {
        return switch (step) {
            case Invocation.ReadList(String key, Level level) -> list(key).toString();
            case Invocation.ReadCounter(String key, Level level) -> Long.toString(sum(key));
            case Invocation.Add(String key, long delta) -> Long.toString(sum(key));
            case Invocation.Range range -> values.toString();
            default ->
                    step.onlyKey()
                            .flatMap(this::value)
                            .map(row -> row.value() + " of revision " + row.modRevision())
                            .orElse("nothing");
        };
    }
}
