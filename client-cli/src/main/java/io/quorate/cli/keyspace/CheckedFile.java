package io.quorate.cli.keyspace;

import io.quorate.client.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KeyspaceLoader;
import io.quorate.v1.SavedLease;
import io.quorate.wire.KeyspaceFile;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;

/** A file of one keyspace whose every byte was right when it was read. */
record CheckedFile(Path path, KeyspaceFile.Summary summary) {

    static CheckedFile of(Path path) throws IOException {
        try (var in = new BufferedInputStream(Files.newInputStream(path))) {
            return new CheckedFile(path, new KeyspaceFile.Reader(in).check());
        }
    }

    /** The name of the load's source. A copy of the file has the same. */
    String source() {
        return "file " + summary.hash();
    }

    /** The limits that are given, and else those of the saved keyspace. */
    KeyspaceLimits limits(KeyspaceLimits given) {
        var saved = summary.keyspace().getLimits();
        return KeyspaceLimits.NONE
                .withKeysMax(given.keysMax().orElse(saved.getKeysMax()))
                .withBytesMax(given.bytesMax().orElse(saved.getBytesMax()))
                .withValueBytesMax(given.valueBytesMax().orElse(saved.getValueBytesMax()));
    }

    Optional<String> whyNotWithin(KeyspaceLimits limits) {
        return whyBeyond(summary.keys(), limits.keysMax().orElse(0), "keys")
                .or(() -> whyBeyond(summary.bytes(), limits.bytesMax().orElse(0), "bytes"));
    }

    private static Optional<String> whyBeyond(long held, long limit, String unit) {
        if (limit == 0 || held <= limit) return Optional.empty();
        return Optional.of(
                "the file has %s %s, and the limit is %s: raise it with --max-%2$s"
                        .formatted(held, unit, limit));
    }

    /** Reads the file again, and stores its keys and leases. */
    void load(KeyspaceLoader loader, Runnable afterKey) throws IOException {
        try (var in = new BufferedInputStream(Files.newInputStream(path))) {
            var keys = new FileKeys(new KeyspaceFile.Reader(in), afterKey);
            loader.merge(keys);
            if (!keys.reader.check().equals(summary))
                throw new IOException(path + " has changed meanwhile");
            loader.leases(keys.leases);
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
    }

    /** The keys of a file. It collects the leases that it passes. */
    private static final class FileKeys implements Iterator<KeyValue> {
        final KeyspaceFile.Reader reader;
        final Map<Long, Duration> leases = new HashMap<>();
        private final Runnable afterKey;
        private Iterator<io.quorate.v1.KeyValue> page = Collections.emptyIterator();

        FileKeys(KeyspaceFile.Reader reader, Runnable afterKey) {
            this.reader = reader;
            this.afterKey = afterKey;
        }

        @Override
        public boolean hasNext() {
            try {
                while (!page.hasNext()) {
                    Optional<KeyspaceFile.Page> next = reader.next();
                    if (next.isEmpty()) return false;
                    for (SavedLease lease : next.get().leases())
                        leases.put(lease.getId(), Duration.ofMillis(lease.getTtlMs()));
                    page = next.get().keys().iterator();
                }
                return true;
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }

        @Override
        public KeyValue next() {
            var kv = page.next();
            afterKey.run();
            return new KeyValue(
                    Bytes.wrap(kv.getKey().toByteArray()),
                    Bytes.wrap(kv.getValue().toByteArray()),
                    kv.getCreateRevision(),
                    kv.getModRevision(),
                    kv.getVersion(),
                    kv.getLease());
        }
    }
}
