package io.quorate.cli.move;

import java.util.Locale;

/** The program that wrote a dump. */
public enum Format {
    /** One of the next three: the fields of each object tell which. */
    AUTO,
    QUORATE,
    ETCD,
    CONSUL,
    /** Never guessed: any object looks like a hash of Redis. */
    REDIS;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
