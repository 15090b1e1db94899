package io.quorate.cli.member;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.client.CheckResult;
import io.quorate.client.CheckResult.Impact;

import java.io.IOException;

/** Prints how a membership change, or stopping some members, would affect each keyspace. */
record CheckReport(CheckResult result, boolean isSafe) {

    /** Prints the report as JSON, or as a table plus the summary. Returns the exit code. */
    int print(Subcommand command, String summary) throws IOException {
        if (command.wantsJson()) {
            command.printJson(this::fields);
        } else {
            table().print(command.streams());
            command.streams().line(summary);
        }
        return isSafe ? ExitCode.DONE : ExitCode.NOT_FOUND_OR_REFUSED;
    }

    private Table table() {
        var table = new Table("GROUP", "KEYSPACE", "SAFE", "REASON");
        for (Impact impact : result.impacts()) {
            table.row(
                    impact.safe() ? Table.Tone.PLAIN : Table.Tone.BAD,
                    Integer.toString(impact.group()),
                    impact.keyspace().isEmpty() ? "*" : impact.keyspace(),
                    impact.safe() ? "yes" : "no",
                    impact.reason());
        }
        return table;
    }

    private void fields(Json json) {
        json.field("safe", isSafe)
                .objects("keyspaces", result.impacts(), impact -> fields(json, impact));
        json.header(result.header());
    }

    private static void fields(Json json, Impact impact) {
        json.field("name", impact.keyspace())
                .field("group", impact.group())
                .field("safe", impact.safe())
                .field("reason", impact.reason());
    }
}
