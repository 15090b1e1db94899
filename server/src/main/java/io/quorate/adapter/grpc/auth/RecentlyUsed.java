package io.quorate.adapter.grpc.auth;

import java.util.LinkedHashMap;
import java.util.Optional;

/** A map that forgets the entry that was used least recently, when it is full. */
final class RecentlyUsed<K, V> {

    private final LinkedHashMap<K, V> entries = new LinkedHashMap<>(16, 0.75f, true);
    private final int sizeMax;

    RecentlyUsed(int sizeMax) {
        this.sizeMax = sizeMax;
    }

    Optional<V> get(K key) {
        return Optional.ofNullable(entries.get(key));
    }

    void put(K key, V value) {
        entries.put(key, value);
        if (entries.size() > sizeMax) entries.pollFirstEntry();
    }
}
