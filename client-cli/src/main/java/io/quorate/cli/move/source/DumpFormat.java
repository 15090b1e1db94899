package io.quorate.cli.move.source;

import java.util.Locale;

/** The program that wrote a dump. */
public enum DumpFormat {
    /**
     * Detects the format. Recognizes a table with a header row, and JSON from Quorate, etcd or
     * Consul. The field names show which program wrote the JSON.
     */
    AUTO,
    QUORATE,
    ETCD,
    CONSUL,
    /**
     * A Redis hash, as a JSON object. This format is never detected automatically, because any JSON
     * object looks like a Redis hash.
     */
    REDIS,
    CSV,
    TSV;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
