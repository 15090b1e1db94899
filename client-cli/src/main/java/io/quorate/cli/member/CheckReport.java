package io.quorate.cli.member;

import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.cli.output.Table;
import io.quorate.client.CheckResult;
import io.quorate.client.CheckResult.Impact;

import java.io.IOException;

/** Prints what a change or a stop of members would do to each keyspace. */
final class CheckReport {

    private CheckReport() {}

    static void print(CheckResult result, Streams streams) throws IOException {
        var table = new Table("GROUP", "KEYSPACE", "SAFE", "REASON");
        for (Impact impact : result.impacts()) {
            table.row(
                    impact.safe() ? Table.Tone.PLAIN : Table.Tone.BAD,
                    Integer.toString(impact.group()),
                    impact.keyspace().isEmpty() ? "*" : impact.keyspace(),
                    impact.safe() ? "yes" : "no",
                    impact.reason());
        }
        table.print(streams);
    }

    static String json(CheckResult result, boolean isSafe) {
        Json json = new Json().object().field("safe", isSafe).list("keyspaces");
        for (Impact impact : result.impacts()) {
            json.object()
                    .field("name", impact.keyspace())
                    .field("group", impact.group())
                    .field("safe", impact.safe())
                    .field("reason", impact.reason())
                    .end();
        }
        return json.endList().header(result.header()).end().toString();
    }
}
