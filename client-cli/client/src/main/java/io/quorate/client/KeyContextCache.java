package io.quorate.client;

import io.quorate.client.core.Reason;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Caches the latest causal context of each key that a session has used recently. Thread-safe. */
final class KeyContextCache {

    /**
     * The most keys with a cached causal context. A put of an evicted key has no context, so it
     * creates a sibling instead of replacing the old value.
     */
    private static final int KEYS_MAX = 1_024;

    private record Place(String keyspace, Bytes key) {}

    /**
     * @param isShownSince whether a range read has returned the key since its causal context was
     *     cached. If so, the session may have seen newer values than the context covers
     */
    private record Known(int ring, KeyContext context, boolean isShownSince) {}

    private final Map<Place, Known> contexts = new LinkedHashMap<>();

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
        Known known = contexts.get(new Place(keyspace, key));
        return known == null || known.isShownSince() ? KeyContext.NONE : known.context();
    }

    synchronized void shown(String keyspace, List<KeyValue> range) {
        if (contexts.isEmpty()) return;
        for (KeyValue kv : range) {
            contexts.computeIfPresent(
                    new Place(keyspace, kv.key()),
                    (place, known) -> new Known(known.ring(), known.context(), true));
        }
    }

    /**
     * Drops a key's cached causal context if it did not come from the keyspace's current group. A
     * different group means that the keyspace was deleted and recreated, so the context is invalid.
     */
    private synchronized void removeUnlessIn(Optional<Integer> group, Place place) {
        Known known = contexts.get(place);
        if (known != null && !group.equals(Optional.of(known.ring()))) contexts.remove(place);
    }

    private synchronized void record(Place place, Header response) {
        contexts.remove(place);
        if (response.context().equals(KeyContext.NONE)) return;
        contexts.put(place, new Known(response.group(), response.context(), false));
        if (contexts.size() > KEYS_MAX) contexts.remove(contexts.keySet().iterator().next());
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
