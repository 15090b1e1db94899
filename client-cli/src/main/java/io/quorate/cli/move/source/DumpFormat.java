package io.quorate.cli.move.source;

import java.util.Locale;

/** The program that wrote a dump. */
public enum DumpFormat {
    /** A table with a header, or one of the next three: the fields of each object tell which. */
    AUTO,
    QUORATE,
    ETCD,
    CONSUL,
    /** Never guessed: any object looks like a hash of Redis. */
    REDIS,
    CSV,
    TSV;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
