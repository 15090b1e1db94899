package io.quorate.client;

import java.util.LinkedHashMap;
import java.util.Map;

/** The context of the last answer for each key that a session has used lately. Thread-safe. */
final class KnownContexts {

    /** The session's next put of a key that it has forgotten adds a sibling. */
    private static final int KEYS_MAX = 1_024;

    private record Place(String keyspace, Bytes key) {}

    private final Map<Place, KeyContext> contexts = new LinkedHashMap<>();

    synchronized KeyContext of(String keyspace, Bytes key) {
        return contexts.getOrDefault(new Place(keyspace, key), KeyContext.NONE);
    }

    private synchronized void note(Place place, KeyContext context) {
        contexts.remove(place);
        if (!context.equals(KeyContext.NONE)) contexts.put(place, context);
        if (contexts.size() > KEYS_MAX) contexts.remove(contexts.keySet().iterator().next());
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
                caller.failed(why);
            }
        };
    }
}
