package io.quorate.client;

import io.quorate.client.core.Reason;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Caches the latest causal context of each key that a session has used recently. Thread-safe. */
final class KeyContextCache {

    /**
     * The most keys with a cached causal context. A put of an evicted key has no context, so it
     * creates a sibling instead of replacing the old value.
     */
    private static final int KEYS_MAX = 1_024;

    private record Place(String keyspace, Bytes key) {}

    private record Known(int ring, KeyContext context) {}

    private final Map<Place, Known> contexts = new LinkedHashMap<>();

    /**
     * The keys that a range read has returned since their causal context was cached. For these
     * keys, the session may have seen newer values than the cached context covers.
     */
    private final Set<Place> shownSince = new HashSet<>();

    synchronized KeyContext of(String keyspace, Bytes key) {
        Known known = contexts.get(new Place(keyspace, key));
        return known == null ? KeyContext.NONE : known.context();
    }

    /**
     * The causal context to send with a delete. Returns {@code NONE} if a range read has returned
     * the key since its context was cached, maybe with newer values. The delete then fetches a
     * fresh context first.
     */
    synchronized KeyContext toDelete(String keyspace, Bytes key) {
        return shownSince.contains(new Place(keyspace, key)) ? KeyContext.NONE : of(keyspace, key);
    }

    synchronized void shown(String keyspace, List<KeyValue> range) {
        if (contexts.isEmpty()) return;
        range.stream()
                .map(kv -> new Place(keyspace, kv.key()))
                .filter(contexts::containsKey)
                .forEach(shownSince::add);
    }

    private synchronized void remove(Place gone) {
        contexts.remove(gone);
        shownSince.remove(gone);
    }

    /**
     * Drops a key's cached causal context if it did not come from the keyspace's current group. A
     * different group means that the keyspace was deleted and recreated, so the context is invalid.
     */
    private synchronized void removeUnlessIn(Optional<Integer> group, Place place) {
        Known known = contexts.get(place);
        if (known != null && !group.equals(Optional.of(known.ring()))) remove(place);
    }

    private synchronized void record(Place place, Header response) {
        remove(place);
        if (response.context().equals(KeyContext.NONE)) return;
        contexts.put(place, new Known(response.group(), response.context()));
        if (contexts.size() > KEYS_MAX) remove(contexts.keySet().iterator().next());
    }

    /**
     * Wraps a completion, so that the response's causal context is cached before the caller gets
     * the result. {@code group}, called on the event loop, gives the keyspace's group if known.
     */
    <T extends CallResult> Completion<T> recording(
            String keyspace, Bytes key, Supplier<Optional<Integer>> group, Completion<T> caller) {
        var place = new Place(keyspace, key);
        return new Completion<>() {
            @Override
            public void succeeded(T result) {
                record(place, result.header());
                caller.succeeded(result);
            }

            @Override
            public void failed(KvException why) {
                why.ofRing().ifPresent(header -> record(place, header));
                if (why.reason() == Reason.INVALID) removeUnlessIn(group.get(), place);
                caller.failed(why);
            }
        };
    }
}
