package io.quorate.cli.move.source;

import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;

/** File formats that an import recognizes but cannot read, each with advice on what to do. */
enum UnsupportedFormat {
    ETCD_SNAPSHOT(
            ".{16}\\xED\\xDA\\x0C\\xED",
            "a snapshot of etcd. Restore it with 'etcdutl snapshot restore', start an etcd on it,"
                    + " and run 'kvctl import --from-etcd HOST:PORT'"),
    REDIS_RDB(
            "REDIS\\d{4}|VALKEY\\d{3}",
            "an RDB file of Redis. Start a Redis on it, and run 'redis-cli --json hgetall NAME |"
                    + " kvctl import --format redis'; moving-data.md has a script for all strings"),
    CONSUL_SNAPSHOT(
            "meta\\.json\\x00",
            "a snapshot of Consul. Restore it with 'consul snapshot restore', and run 'consul kv"
                    + " export | kvctl import'"),
    QUORATE_BACKUP(
            "QUORATES",
            "a backup of Quorate. Start a cluster with 'kvd --restore-from', and run 'kvctl"
                    + " export' there"),
    QUORATE_KEYSPACE("QUORATEK", "a saved keyspace. Run 'kvctl keyspace restore'"),
    WORKBOOK(
            "PK\\x03\\x04|\\xD0\\xCF\\x11\\xE0",
            "a workbook or a zip file. Save the sheet as CSV in UTF-8, or unpack the file");

    /** How many bytes of a file are needed to recognize its format. */
    static final int HEAD_BYTES = 20;

    private final Pattern magic;
    private final String words;

    UnsupportedFormat(String magic, String words) {
        this.magic = Pattern.compile(magic, Pattern.DOTALL);
        this.words = words;
    }

    /**
     * If a file has one of these unsupported formats, returns the format's name and advice for the
     * user. {@code head} holds the file's first bytes, one character per byte.
     */
    static Optional<String> describe(String head) {
        return Arrays.stream(values())
                .filter(format -> format.magic.matcher(head).lookingAt())
                .map(format -> format.words)
                .findFirst();
    }
}
