package io.quorate.cli.move.source;

import java.util.Locale;

/** The program that wrote a dump. */
public enum DumpFormat {
    /** Detects a table with a header, or a dump of Quorate, etcd or Consul by its fields. */
    AUTO,
    QUORATE,
    ETCD,
    CONSUL,
    /** A Redis hash. It is never detected automatically, since any JSON object looks like one. */
    REDIS,
    CSV,
    TSV;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
