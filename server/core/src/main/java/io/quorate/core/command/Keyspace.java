package io.quorate.core.command;

import io.quorate.core.Bytes;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.nio.charset.StandardCharsets;

/**
 * The current properties of a keyspace.
 *
 * @param id its number in commands and rows, which is never reused
 * @param name unique among the live keyspaces
 * @param createdRevision the revision at which it was created; 0 for the default keyspace
 * @param usage its exact count of keys and bytes
 */
public record Keyspace(
        int id,
        String name,
        long createdRevision,
        Replication replication,
        KeyspaceLimits limits,
        Usage usage,
        Stage stage) {

    /** How the members replicate a keyspace. Never reorder: constants are stored by ordinal. */
    public enum Replication {
        /** Replicated through a consensus log, in the same order on all members. */
        CONSENSUS,
        /** Replicated without a leader, by read and write quorums. */
        QUORUM
    }

    /** Whether a keyspace exists for clients. Never reorder: constants are stored by ordinal. */
    public enum Stage {
        /** Clients can read and write its keys. */
        LIVE,
        /** The keyspace no longer exists for clients, and its rows are being removed. */
        DELETED
    }

    /** Describes the default keyspace when the store has no metadata row for that keyspace. */
    public static Keyspace ofDefault(Usage usage) {
        return new Keyspace(
                Keyspaces.DEFAULT,
                Keyspaces.DEFAULT_NAME,
                0,
                Replication.CONSENSUS,
                KeyspaceLimits.NONE,
                usage,
                Stage.LIVE);
    }

    public boolean isLive() {
        return stage == Stage.LIVE;
    }

    public Keyspace with(Usage now) {
        return new Keyspace(id, name, createdRevision, replication, limits, now, stage);
    }

    public Keyspace with(KeyspaceLimits now) {
        return new Keyspace(id, name, createdRevision, replication, now, usage, stage);
    }

    public Keyspace deleted() {
        return new Keyspace(id, name, createdRevision, replication, limits, usage, Stage.DELETED);
    }

    /** Encodes the keyspace as the value of its row in the store. */
    public Bytes encode() {
        var to = new RowWriter(64 + name.length());
        limits.write(to.choice(stage).choice(replication).varint(createdRevision));
        to.varint(usage.keys()).varint(usage.bytes()).raw(Bytes.utf8(name));
        return to.done();
    }

    public static Keyspace decode(int id, Bytes row) {
        RowReader from = new RowReader(row, "a keyspace");
        Stage stage = from.choice(Stage.values(), "code");
        Replication replication = from.choice(Replication.values(), "code");
        long createdRevision = from.varint();
        KeyspaceLimits limits = KeyspaceLimits.read(from);
        var usage = new Usage(from.varint(), from.varint());
        String name = name(from, from.rest());
        return new Keyspace(id, name, createdRevision, replication, limits, usage, stage);
    }

    /** Decodes a keyspace's name, and fails the reader if the name is invalid. */
    static String name(RowReader from, Bytes ascii) {
        String name = new String(ascii.toArray(), StandardCharsets.US_ASCII);
        if (Keyspaces.whyInvalidName(name).isPresent())
            throw from.malformed("has the name " + name);
        return name;
    }
}
