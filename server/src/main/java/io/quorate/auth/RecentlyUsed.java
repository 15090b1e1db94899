package io.quorate.auth;

import java.util.LinkedHashMap;
import java.util.Optional;

/** An LRU cache: a bounded map that evicts the least recently used entry. */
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
