package io.quorate.cli.standby;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.client.KvClient;
import io.quorate.client.Standby;

import picocli.CommandLine.Command;

import java.io.IOException;
import java.util.Locale;

@Command(
        name = "losses",
        description = "Shows what earlier recoveries and promotions gave up, for each keyspace.",
        footer = {"", "Examples:", "  kvctl standby losses"})
final class LossesCommand extends Subcommand {

    @Override
    protected int run(KvClient client) throws IOException {
        Standby.Losses recorded = client.standby().losses();
        if (wantsJson()) {
            printJson(json ->
                    json.objects("losses", recorded.losses(), loss -> fields(json, loss))
                            .header(recorded.header()));
        } else if (recorded.losses().isEmpty()) {
            streams().line("no loss is recorded");
        } else {
            var table = new Table("EPOCH", "KEYSPACE", "LAST REVISION KEPT", "GAVE UP");
            for (Standby.Loss loss : recorded.losses()) {
                String last = loss.lastRevision().map(Object::toString).orElse("-");
                table.row(Long.toString(loss.epoch()), loss.keyspace(), last, describe(loss));
            }
            table.print(streams());
        }
        return ExitCode.DONE;
    }

    private static String describe(Standby.Loss loss) {
        String writes =
                switch (loss.extent()) {
                    case NONE -> "no write of its own";
                    case LAG -> "writes within the lag";
                    case MINORITY -> "writes that only lost members had";
                    case LOST, EMPTIED -> "all keys";
                    case UNKNOWN -> "unknown";
                };
        long changes = loss.discardedChanges();
        return writes
                + (changes > 0 ? "; " + changes + " changes that another site had" : "")
                + (loss.isTorn() ? "; parts of transactions across groups" : "");
    }

    private static void fields(Json json, Standby.Loss loss) {
        json.field("epoch", loss.epoch())
                .field("keyspace", loss.keyspace())
                .field("extent", loss.extent().name().toLowerCase(Locale.ROOT))
                .field("torn", loss.isTorn())
                .field("discarded_changes", loss.discardedChanges());
        loss.lastRevision().ifPresent(last -> json.field("last_revision", last.longValue()));
    }
}
