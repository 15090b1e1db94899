package io.quorate.client;

import io.quorate.client.core.Reason;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The context of the last answer for each key that a session has used lately. Thread-safe. */
final class KnownContexts {

    /** The session's next put of a key that it has forgotten adds a sibling. */
    private static final int KEYS_MAX = 1_024;

    private record Place(String keyspace, Bytes key) {}

    private final Map<Place, KeyContext> contexts = new LinkedHashMap<>();

    /** Those that a range has shown since. It has no contexts, and may have shown newer values. */
    private final Set<Place> shownSince = new HashSet<>();

    synchronized KeyContext of(String keyspace, Bytes key) {
        return contexts.getOrDefault(new Place(keyspace, key), KeyContext.NONE);
    }

    /** None if the session may have seen more than it covers. The delete then reads first. */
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

    private synchronized void forget(Place gone) {
        contexts.remove(gone);
        shownSince.remove(gone);
    }

    private synchronized void note(Place place, KeyContext context) {
        forget(place);
        if (!context.equals(KeyContext.NONE)) contexts.put(place, context);
        if (contexts.size() > KEYS_MAX) forget(contexts.keySet().iterator().next());
    }

    /** Notes the context of a call's answer before the caller gets it. */
    <T extends Answer> Completion<T> noting(String keyspace, Bytes key, Completion<T> caller) {
        var place = new Place(keyspace, key);
        return new Completion<>() {
            @Override
            public void succeeded(T result) {
                note(place, result.header().context());
                caller.succeeded(result);
            }

            @Override
            public void failed(KvException why) {
                why.ofRing().ifPresent(header -> note(place, header.context()));
                // The context may be of an earlier keyspace with this name.
                if (why.reason() == Reason.INVALID) forget(place);
                caller.failed(why);
            }
        };
    }
}
