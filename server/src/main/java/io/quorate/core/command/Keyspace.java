package io.quorate.core.command;

import io.quorate.core.Bytes;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.nio.charset.StandardCharsets;
import java.util.List;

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

    /** How the members replicate a keyspace. */
    public enum Replication {
        /** Replicated through a consensus log, in the same order on all members. */
        CONSENSUS,
        /** Replicated without a leader, by read and write quorums. */
        QUORUM
    }

    /** Whether a keyspace exists for clients. */
    public enum Stage {
        /** Clients can read and write its keys. */
        LIVE,
        /** The keyspace no longer exists for clients, and its rows are being removed. */
        DELETED
    }

    private static final List<Replication> REPLICATIONS =
            List.of(Replication.CONSENSUS, Replication.QUORUM);
    private static final List<Stage> STAGES = List.of(Stage.LIVE, Stage.DELETED);

    /** The default keyspace, for a store that has no row describing it. */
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

    /** The byte that encodes a replication mode in rows and commands. */
    static int code(Replication replication) {
        return REPLICATIONS.indexOf(replication);
    }

    /** Reads a replication mode from the next byte. */
    static Replication replication(RowReader from) {
        return known(from, REPLICATIONS);
    }

    private static <T> T known(RowReader from, List<T> all) {
        int code = from.unsignedByte();
        if (code >= all.size()) throw from.malformed("has the unknown code " + code);
        return all.get(code);
    }

    static void write(RowWriter to, KeyspaceLimits limits) {
        to.varint(limits.keysMax()).varint(limits.bytesMax()).varint(limits.valueBytesMax());
    }

    static KeyspaceLimits limits(RowReader from) {
        return new KeyspaceLimits(from.varint(), from.varint(), from.varint());
    }

    /** Encodes the keyspace as the value of its row in the store. */
    public Bytes encode() {
        var to = new RowWriter(64 + name.length());
        to.unsignedByte(STAGES.indexOf(stage)).unsignedByte(code(replication));
        to.varint(createdRevision);
        write(to, limits);
        to.varint(usage.keys()).varint(usage.bytes()).raw(Bytes.utf8(name));
        return to.done();
    }

    /** Decodes the value of a keyspace's row. */
    public static Keyspace decode(int id, Bytes row) {
        RowReader from = new RowReader(row, "a keyspace");
        Stage stage = known(from, STAGES);
        Replication replication = replication(from);
        long createdRevision = from.varint();
        KeyspaceLimits limits = limits(from);
        var usage = new Usage(from.varint(), from.varint());
        String name = name(from, from.rest());
        return new Keyspace(id, name, createdRevision, replication, limits, usage, stage);
    }

    /** Reads a name from bytes of a row or a command. */
    static String name(RowReader from, Bytes ascii) {
        String name = new String(ascii.toArray(), StandardCharsets.US_ASCII);
        if (Keyspaces.whyInvalidName(name).isPresent())
            throw from.malformed("has the name " + name);
        return name;
    }
}
