package io.quorate.cli.kv;

import io.quorate.cli.base.RingWrites;
import io.quorate.client.Bytes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * Batches the key-value pairs of a file for writing to a quorum keyspace. Adjacent pairs with the
 * same key are written together, as several values of that key.
 */
final class RingPairs {

    private final RingWrites writes;
    private final Duration ttl;
    private final LinkedHashMap<Bytes, List<RingWrites.Value>> batch = new LinkedHashMap<>();
    private long batchBytes;

    RingPairs(RingWrites writes, Duration ttl) {
        this.writes = writes;
        this.ttl = ttl;
    }

    void add(Bytes key, Bytes value) {
        if (batch.isEmpty() || !batch.lastEntry().getKey().equals(key)) {
            if (batch.size() == RingWrites.KEYS_MAX
                    || batchBytes > RingWrites.BYTES_MAX
                    || batch.containsKey(key)) flush();
            batch.put(key, new ArrayList<>());
        }
        batch.lastEntry().getValue().add(new RingWrites.Value(value, ttl));
        batchBytes += key.size() + value.size();
    }

    void flush() {
        writes.replace(batch);
        batch.clear();
        batchBytes = 0;
    }
}
