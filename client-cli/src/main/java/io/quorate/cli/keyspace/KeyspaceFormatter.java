package io.quorate.cli.keyspace;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.QuorumFormatter;
import io.quorate.client.Groups;
import io.quorate.client.Keyspace;
import io.quorate.client.KeyspaceResult;
import io.quorate.client.KeyspaceState;
import io.quorate.client.Partitions;
import io.quorate.client.Ring;

import java.io.IOException;
import java.util.Optional;
import java.util.StringJoiner;

final class KeyspaceFormatter {

    private KeyspaceFormatter() {}

    static String describe(Keyspace keyspace) {
        return describe(keyspace, Optional.empty());
    }

    private static String describe(Keyspace keyspace, Optional<Partitions> partitions) {
        var parts = new StringJoiner(", ", keyspace.name() + ": ", "");
        parts.add(of(keyspace.keys(), keyspace.keysMax(), " keys"));
        parts.add(of(keyspace.bytes(), keyspace.bytesMax(), " bytes"));
        long valueBytesMax = keyspace.valueBytesMax();
        if (valueBytesMax != 0) parts.add("values of at most " + valueBytesMax + " bytes");
        parts.add("created at revision " + keyspace.createdRevision());
        Optional<String> ring = keyspace.ring().map(QuorumFormatter::describe);
        if (ring.isPresent()) parts.add("in ring " + keyspace.group() + ": " + ring.get());
        else if (partitions.isPresent()) parts.add(describe(partitions.get()));
        else if (keyspace.group() != Groups.FIRST) parts.add("in group " + keyspace.group());
        return parts.toString();
    }

    private static String describe(Partitions partitions) {
        int depth = partitions.depth();
        return "in "
                + partitions.all().size()
                + " partitions"
                + (depth == 0 ? "" : " of depth " + depth);
    }

    private static String of(long held, long max, String unit) {
        return max == 0 ? held + unit : held + " of " + max + unit;
    }

    /**
     * Prints one keyspace. For a quorum keyspace, the key and byte counts cover only the node that
     * answered. So this method warns if that node holds no replica of the keyspace.
     */
    static void print(Subcommand command, KeyspaceResult result) throws IOException {
        command.print(describe(result.keyspace()), json -> fields(json, result));
        String node = result.header().node();
        Optional<Ring> ring = result.keyspace().ring();
        if (command.wantsJson() || ring.isEmpty() || ring.get().replicas().contains(node)) return;
        command.streams().flush();
        String advice = "'kvctl range --count' counts the keyspace's keys.";
        command.printNote(
                "the keys and bytes are those on " + node + ", which is not a replica. " + advice);
    }

    /**
     * Converts a {@code KeyspaceResult} to the more detailed {@code KeyspaceState}. The extra
     * fields get defaults: no partitions, no restore or import in progress, and no size limit on
     * the MVCC history.
     */
    static KeyspaceState state(KeyspaceResult result) {
        return new KeyspaceState(
                result.header(), result.keyspace(), 0, 0, Optional.empty(), Optional.empty());
    }

    /**
     * Prints a keyspace, including the size limit on its MVCC history and the progress of a restore
     * or import, if any.
     */
    static int print(Subcommand command, KeyspaceState state) throws IOException {
        return command.print(describe(state), json -> fields(json, state));
    }

    static String describe(KeyspaceState state) {
        var text = new StringJoiner(", ").add(describe(state.keyspace(), state.partitions()));
        if (state.historyBytesMax() > 0)
            text.add(of(state.historyBytes(), state.historyBytesMax(), " bytes of history"));
        state.loading()
                .ifPresent(load ->
                        text.add(
                                "loading from %s: began at revision %s, now at %s"
                                        .formatted(
                                                load.source(),
                                                load.baseRevision(),
                                                load.revision())));
        return text.toString();
    }

    static void fields(Json json, KeyspaceState state) {
        fields(json, state.keyspace());
        state.partitions()
                .ifPresent(partitions ->
                        json.field("partitions", partitions.all().size())
                                .field("partition_depth", partitions.depth()));
        if (state.historyBytesMax() > 0)
            json.field("history_bytes", state.historyBytes())
                    .field("history_bytes_max", state.historyBytesMax());
        state.loading()
                .ifPresent(load ->
                        json.object("loading")
                                .field("source", load.source())
                                .field("base_revision", load.baseRevision())
                                .field("revision", load.revision())
                                .end());
        json.header(state.header());
    }

    static void fields(Json json, KeyspaceResult result) {
        fields(json, result.keyspace()).header(result.header());
    }

    static Json fields(Json json, Keyspace keyspace) {
        json.field("name", keyspace.name())
                .field("id", keyspace.id())
                .field("created_revision", keyspace.createdRevision());
        if (keyspace.condition() == Keyspace.Condition.KNOWN)
            json.field("keys", keyspace.keys()).field("bytes", keyspace.bytes());
        else
            json.field("size_unknown", true)
                    .field("lost", keyspace.condition() == Keyspace.Condition.LOST);
        json.field("keys_max", keyspace.keysMax())
                .field("bytes_max", keyspace.bytesMax())
                .field("value_bytes_max", keyspace.valueBytesMax())
                .group(keyspace.group());
        keyspace.ring().ifPresent(ring -> QuorumFormatter.fields(json, ring));
        return json;
    }
}
