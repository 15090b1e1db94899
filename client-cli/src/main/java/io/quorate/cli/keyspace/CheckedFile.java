package io.quorate.cli.keyspace;

import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KeyspaceLoader;
import io.quorate.wire.KeyspaceFile;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A saved keyspace file that has been read once in full, and has passed its integrity check. */
record CheckedFile(Path path, KeyspaceFile.Summary summary) {

    static CheckedFile of(Path path) throws IOException {
        try (var in = new BufferedInputStream(Files.newInputStream(path))) {
            return new CheckedFile(path, new KeyspaceFile.Reader(in).check());
        }
    }

    /**
     * The id that the cluster records as the source of a restore from this file. The id is derived
     * from the file's content and not its path, so an interrupted restore can be resumed from a
     * copy of the file.
     */
    String source() {
        return "file " + summary.hash();
    }

    /**
     * The limits for the restored keyspace. Each limit comes from {@code given} if it is set there,
     * and otherwise from the keyspace saved in the file.
     */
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

    /**
     * Loads the file's keys and leases into the keyspace. Throws if the file has changed since its
     * integrity check.
     */
    void load(KeyspaceLoader loader, String defaultUser, Runnable afterKey) throws IOException {
        try (var in = new BufferedInputStream(Files.newInputStream(path))) {
            if (!loader.mergeFile(in, afterKey, defaultUser).equals(summary.hash()))
                throw new IOException(path + " has changed meanwhile");
        }
    }
}
