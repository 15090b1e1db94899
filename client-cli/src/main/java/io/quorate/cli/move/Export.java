package io.quorate.cli.move;

import io.quorate.cli.move.source.Entry;
import io.quorate.cli.move.source.KeyTtl;
import io.quorate.cli.move.source.MoveException;
import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.Header;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.RangePages;
import io.quorate.client.RangeQuery;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** One run of an export. Other threads may only ask for its {@link #progress}. */
public final class Export {

    private final KvClient latest;

    /** The client for a quorum keyspace, which has no revisions and is read with its quorum R. */
    private final Optional<KvClient> ring;

    private final boolean isRevisionGiven;
    private final AtomicLong progress = new AtomicLong();
    private ExportHeader head;
    private long keysBefore;
    private long keysWithUnknownTtl;
    private Bytes lastKey = Bytes.EMPTY;

    /**
     * Prepares an export at the revision that the client reads now.
     *
     * @param keyspace the name of the client's keyspace
     */
    public Export(KvClient client, String keyspace, Bytes prefix) {
        latest = client.with(client.options().withConsistency(Consistency.LINEARIZABLE));
        isRevisionGiven = client.options().consistency() instanceof Consistency.AtRevision;
        RangeQuery first = RangeQuery.prefix(prefix).keysOnly().limitedTo(1);
        Header now = client.range(first).header();
        ring = now.quorum().map(_ -> client);
        String cluster = HexFormat.of().toHexDigits(now.clusterId());
        head = new ExportHeader(cluster, keyspace, idOf(keyspace), prefix, now.revision());
    }

    public boolean isOfRing() {
        return ring.isPresent();
    }

    public long revision() {
        return head.revision();
    }

    /** How many keys the export holds, with those of earlier runs. */
    public long keys() {
        return keysBefore + progress();
    }

    /** How many keys this run has written. */
    public long progress() {
        return progress.get();
    }

    /** How many keys this run has written whose remaining time to live is unknown. */
    long keysWithUnknownTtl() {
        return keysWithUnknownTtl;
    }

    /** Writes the whole export. */
    public void write(OutputStream out) throws IOException {
        var lines = new ExportWriter(out);
        lines.begin(head);
        lines.flush();
        finish(lines);
    }

    boolean canContinue(ExportHeader begun) {
        return begun.equals(isRevisionGiven ? head : head.at(begun.revision()));
    }

    void writeAfter(PartialExport done, OutputStream out) throws IOException {
        head = done.head();
        keysBefore = done.keys();
        lastKey = done.lastKey();
        finish(new ExportWriter(out));
    }

    private void finish(ExportWriter lines) throws IOException {
        // At revision 0 nothing was ever written, so there is nothing to copy.
        if (head.revision() > 0 || isOfRing()) copyWhileItAdvances(lines);
        if (idOf(head.keyspace()) != head.keyspaceId()) {
            throw new MoveException(
                    MoveException.Why.KEYSPACE_NOT_FOUND,
                    "the keyspace was deleted during the export");
        }
        lines.end(keys());
        lines.flush();
    }

    /**
     * Copies the keys, and retries while it makes progress. If a member fails, any other has the
     * rest at the same revision.
     */
    private void copyWhileItAdvances(ExportWriter lines) throws IOException {
        while (true) {
            long before = progress();
            try {
                copyRest(lines);
                return;
            } catch (KvException why) {
                if (progress() == before) throw why;
            }
        }
    }

    /**
     * Copies the keys after the last one written. Starts at that key and skips it, because the
     * successor of a maximum-length key is too long to request.
     */
    private void copyRest(ExportWriter lines) throws IOException {
        Bytes written = lastKey;
        var rest =
                RangeQuery.between(
                        written.isEmpty() ? head.prefix() : written, head.prefix().prefixEnd());
        KvClient then =
                ring.orElseGet(
                        () ->
                                latest.with(
                                        latest.options()
                                                .withConsistency(
                                                        Consistency.atRevision(head.revision()))));
        var lifetimes = new ClusterTtlLookup(latest);
        try (RangePages pages = then.pages(rest)) {
            while (pages.hasNext()) {
                var page =
                        pages.next().kvs().stream()
                                .filter(kv -> !kv.key().equals(written))
                                .toList();
                if (isOfRing()) copyValues(page, lines);
                else lifetimes.attach(page, entry -> copy(entry, lines));
                lines.flush();
                progress.addAndGet(page.stream().map(KeyValue::key).distinct().count());
                if (!page.isEmpty()) lastKey = page.getLast().key();
            }
        }
    }

    private void copy(Entry entry, ExportWriter lines) throws IOException {
        if (entry.ttl() instanceof KeyTtl.Unknown) keysWithUnknownTtl++;
        lines.entry(entry);
    }

    /**
     * Writes a page of a quorum keyspace. It has all siblings of its keys, each with its own TTL.
     */
    private static void copyValues(List<KeyValue> page, ExportWriter lines) throws IOException {
        Map<Bytes, List<Entry>> keys = new LinkedHashMap<>();
        for (KeyValue kv : page) {
            KeyTtl ttl = kv.ttlMillis() == 0 ? KeyTtl.ENDLESS : new KeyTtl.Left(kv.ttlMillis(), "");
            keys.computeIfAbsent(kv.key(), _ -> new ArrayList<>())
                    .add(new Entry(kv.key(), Optional.of(kv.value()), ttl));
        }
        for (List<Entry> values : keys.values()) lines.entry(Entry.of(values));
    }

    private long idOf(String keyspace) {
        return latest.keyspaces().describe(keyspace).keyspace().id();
    }
}
