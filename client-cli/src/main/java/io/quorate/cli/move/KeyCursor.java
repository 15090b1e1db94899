package io.quorate.cli.move;

import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.RangePages;
import io.quorate.client.RangeQuery;

import java.util.ArrayDeque;
import java.util.Optional;

/** Iterates over the keys of a prefix at one revision. Resumes at another member if one fails. */
final class KeyCursor implements AutoCloseable {

    private final KvClient client;
    private final Bytes prefix;
    private final ArrayDeque<KeyValue> page = new ArrayDeque<>();
    private RangePages pages;
    private Bytes lastFetched = Bytes.EMPTY;
    private boolean hasAdvanced;

    KeyCursor(KvClient client, Bytes prefix, long revision) {
        this.client =
                client.with(client.options().withConsistency(Consistency.atRevision(revision)));
        this.prefix = prefix;
        pages = this.client.pages(RangeQuery.prefix(prefix));
    }

    /** The next key; empty at the end. */
    Optional<KeyValue> peek() {
        while (page.isEmpty()) {
            try {
                if (!pages.hasNext()) break;
                pages.next().kvs().forEach(this::add);
            } catch (KvException why) {
                if (!hasAdvanced) throw why;
                hasAdvanced = false;
                pages.close();
                // Resume at the last key itself: the successor of a maximum-length key is too long.
                pages = client.pages(RangeQuery.between(lastFetched, prefix.prefixEnd()));
            }
        }
        return Optional.ofNullable(page.peek());
    }

    private void add(KeyValue kv) {
        if (kv.key().equals(lastFetched)) return;
        page.add(kv);
        lastFetched = kv.key();
        hasAdvanced = true;
    }

    /** Takes the next key if it is this one. */
    Optional<KeyValue> take(Bytes key) {
        return peek().filter(next -> next.key().equals(key)).map(_ -> page.remove());
    }

    @Override
    public void close() {
        pages.close();
    }
}
