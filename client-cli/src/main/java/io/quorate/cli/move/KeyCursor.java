package io.quorate.cli.move;

import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.RangePages;
import io.quorate.client.RangeQuery;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads the keys of a prefix in order. If a request fails, the cursor resumes after the last key
 * that it has read, perhaps at another member. It gives up when an attempt reads no new key.
 */
final class KeyCursor implements AutoCloseable {

    private final KvClient client;
    private final Bytes prefix;
    private final ArrayDeque<KeyValue> peeked = new ArrayDeque<>();
    private RangePages pages;
    private Bytes lastKey;
    private boolean hasAdvanced;

    /** Begins after {@code lastKey}. If {@code lastKey} is empty, begins at the prefix's start. */
    KeyCursor(KvClient client, Bytes prefix, Bytes lastKey) {
        this.client = client;
        this.prefix = prefix;
        this.lastKey = lastKey;
        requestRest();
    }

    /** A view of the client that reads the keys as they were at a revision. */
    static KvClient atRevision(KvClient client, long revision) {
        return client.with(client.options().withConsistency(Consistency.atRevision(revision)));
    }

    private void requestRest() {
        // Resume at the last key that was read; nextPage drops the duplicate. Starting just after
        // that key would mean appending a zero byte to it, which could exceed the key size limit.
        Bytes start = lastKey.isEmpty() ? prefix : lastKey;
        pages = client.pages(RangeQuery.between(start, prefix.prefixEnd()));
        hasAdvanced = false;
    }

    /**
     * Reads the next page and converts it. Returns an empty list after the last key.
     *
     * @param convert may call the cluster too; if such a call fails, the page is read again
     */
    <T> List<T> nextPage(Function<List<KeyValue>, List<T>> convert) {
        while (true) {
            try {
                if (!pages.hasNext()) return List.of();
                var kvs =
                        pages.next().kvs().stream()
                                .filter(kv -> !kv.key().equals(lastKey))
                                .toList();
                if (kvs.isEmpty()) continue;
                List<T> page = convert.apply(kvs);
                lastKey = kvs.getLast().key();
                hasAdvanced = true;
                return page;
            } catch (KvException why) {
                if (!hasAdvanced) throw why;
                pages.close();
                requestRest();
            }
        }
    }

    /** The next key, without consuming it; empty at the end. */
    Optional<KeyValue> peek() {
        if (peeked.isEmpty()) peeked.addAll(nextPage(kvs -> kvs));
        return Optional.ofNullable(peeked.peek());
    }

    /** Consumes and returns the next key if it equals {@code key}; otherwise returns empty. */
    Optional<KeyValue> take(Bytes key) {
        return peek().filter(next -> next.key().equals(key)).map(_ -> peeked.remove());
    }

    @Override
    public void close() {
        pages.close();
    }
}
