package io.quorate.cli.auth;

import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;
import io.quorate.client.Bytes;
import io.quorate.client.Grant;
import io.quorate.client.Keys;

final class GrantFormatter {

    private GrantFormatter() {}

    /** The grant as arguments of 'kvctl role revoke'. Keys are escaped to stay on one line. */
    static String words(Grant grant) {
        String right = Text.lowerCase(grant.right());
        if (!grant.right().isOfKeys()) return right;
        String keyspace = Text.word(Bytes.utf8(grant.keyspace()));
        return right + " --keyspace " + keyspace + " " + words(grant.keys());
    }

    private static String words(Keys keys) {
        return switch (keys) {
            case Keys.One(Bytes key) ->
                    (Text.escaped(key).startsWith("-") ? "-- " : "") + Text.word(key);
            case Keys.Range(Bytes start, Bytes end) when end.equals(start.prefixEnd()) ->
                    "--prefix " + Text.word(start);
            case Keys.Range(Bytes start, Bytes end) ->
                    "--range " + Text.word(start) + " " + Text.word(end);
        };
    }

    /** Writes a grant's fields into the current JSON object. */
    static void fields(Json json, Grant grant) {
        json.field("right", Text.lowerCase(grant.right()));
        if (!grant.right().isOfKeys()) return;
        json.field("keyspace", grant.keyspace());
        switch (grant.keys()) {
            case Keys.One(Bytes key) -> json.field("key", key);
            case Keys.Range(Bytes start, Bytes end) -> json.field("start", start).field("end", end);
        }
    }
}
