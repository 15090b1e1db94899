package io.quorate.cli.auth;

import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;
import io.quorate.client.Bytes;
import io.quorate.client.Grant;
import io.quorate.client.Keys;
import io.quorate.client.Right;

import java.util.Locale;

/** Shows grants. */
final class GrantFormatter {

    private GrantFormatter() {}

    static String name(Right right) {
        return right.name().toLowerCase(Locale.ROOT);
    }

    /** The grant as arguments of 'kvctl role revoke'. Keys are escaped to stay on one line. */
    static String words(Grant grant) {
        if (!grant.right().isOfKeys()) return name(grant.right());
        return name(grant.right())
                + " --keyspace "
                + Text.word(Bytes.utf8(grant.keyspace()))
                + " "
                + words(grant.keys());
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

    /** Writes a grant as an element of the open list. */
    static void write(Grant grant, Json json) {
        json.object().field("right", name(grant.right()));
        if (grant.right().isOfKeys()) {
            json.field("keyspace", grant.keyspace());
            switch (grant.keys()) {
                case Keys.One(Bytes key) -> json.field("key", key);
                case Keys.Range(Bytes start, Bytes end) ->
                        json.field("start", start).field("end", end);
            }
        }
        json.end();
    }
}
