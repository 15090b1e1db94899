package io.quorate.cli.keyspace;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.QuorumFormatter;
import io.quorate.cli.output.Streams;
import io.quorate.client.Groups;
import io.quorate.client.Keyspace;
import io.quorate.client.KeyspaceResult;

import java.io.IOException;

/** Prints keyspaces. */
final class KeyspaceFormatter {

    private KeyspaceFormatter() {}

    static String describe(Keyspace keyspace) {
        return keyspace.name()
                + ": "
                + of(keyspace.keys(), keyspace.keysMax(), " keys")
                + ", "
                + of(keyspace.bytes(), keyspace.bytesMax(), " bytes")
                + (keyspace.valueBytesMax() == 0
                        ? ""
                        : ", values of at most " + keyspace.valueBytesMax() + " bytes")
                + ", created at revision "
                + keyspace.createdRevision()
                + location(keyspace);
    }

    private static String location(Keyspace keyspace) {
        if (keyspace.ring().isPresent()) {
            return ", in ring "
                    + keyspace.group()
                    + ": "
                    + QuorumFormatter.describe(keyspace.ring().get());
        }
        return keyspace.group() == Groups.FIRST ? "" : ", in group " + keyspace.group();
    }

    /** How many keys it holds. */
    static String keys(Keyspace keyspace) {
        return keyspace.keys() == 1 ? "1 key" : keyspace.keys() + " keys";
    }

    private static String of(long held, long max, String unit) {
        return max == 0 ? held + unit : held + " of " + max + unit;
    }

    /** Formats one keyspace as text or JSON. */
    static String text(KeyspaceResult result, boolean isJson) {
        return isJson ? json(result) : describe(result.keyspace());
    }

    /** Prints one keyspace, and warns if its counts come from a member that is not a replica. */
    static void print(Subcommand command, KeyspaceResult result, Streams streams)
            throws IOException {
        streams.line(text(result, command.wantsJson()));
        String node = result.header().node();
        if (command.wantsJson()
                || result.keyspace().ring().filter(it -> !it.replicas().contains(node)).isEmpty())
            return;
        streams.flush();
        streams.err()
                .println(
                        command.spec().qualifiedName()
                                + ": the keys and bytes are those on "
                                + node
                                + ", which is not a replica. 'kvctl range --count' counts"
                                + " the keyspace's keys.");
    }

    static String json(KeyspaceResult result) {
        Json json = fields(new Json().object(), result.keyspace());
        return json.header(result.header()).end().toString();
    }

    static String json(Keyspace keyspace) {
        return fields(new Json().object(), keyspace).end().toString();
    }

    private static Json fields(Json json, Keyspace keyspace) {
        json.field("name", keyspace.name())
                .field("id", keyspace.id())
                .field("created_revision", keyspace.createdRevision())
                .field("keys", keyspace.keys())
                .field("bytes", keyspace.bytes())
                .field("keys_max", keyspace.keysMax())
                .field("bytes_max", keyspace.bytesMax())
                .field("value_bytes_max", keyspace.valueBytesMax())
                .group(keyspace.group());
        keyspace.ring().ifPresent(ring -> QuorumFormatter.fields(json, ring));
        return json;
    }
}
