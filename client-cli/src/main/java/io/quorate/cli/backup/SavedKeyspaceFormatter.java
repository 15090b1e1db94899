package io.quorate.cli.backup;

import io.quorate.cli.output.Json;
import io.quorate.client.SavedKeyspace;
import io.quorate.wire.KeyspaceFile;

import java.nio.file.Path;

/** Formats the summary of a saved keyspace file as text or JSON. */
public final class SavedKeyspaceFormatter {

    private SavedKeyspaceFormatter() {}

    /** Summarizes a saved keyspace file, using {@code name} as the keyspace's name. */
    public static SavedKeyspace saved(String name, KeyspaceFile.Summary file) {
        return new SavedKeyspace(name, file.revision(), file.keys(), file.bytes(), file.leases());
    }

    public static String words(SavedKeyspace saved) {
        return "keyspace %s at revision %s: %s of %s bytes, %s"
                .formatted(
                        saved.name(),
                        saved.revision(),
                        count(saved.keys(), "key"),
                        saved.bytes(),
                        count(saved.leases(), "lease"));
    }

    private static String count(long number, String thing) {
        return number + " " + thing + (number == 1 ? "" : "s");
    }

    public static Json fields(Json json, Path file, SavedKeyspace saved) {
        return json.field("file", file.toString())
                .field("keyspace", saved.name())
                .field("revision", saved.revision())
                .field("keys", saved.keys())
                .field("bytes", saved.bytes())
                .field("leases", saved.leases());
    }
}
