package io.quorate.cli.backup;

import io.quorate.cli.backup.BackupStore.Entry;
import io.quorate.cli.base.KvctlCommand;
import io.quorate.cli.base.SharedOption;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;

@Command(
        name = "list",
        description = "Lists the backups at DEST, oldest first.",
        footer = {"", "If they are of several histories, it also shows the history of each."})
final class BackupListCommand extends KvctlCommand {

    @Mixin private DestinationParameter destination;

    @Override
    public Set<SharedOption> uses() {
        return Set.of(SharedOption.OUTPUT);
    }

    @Override
    public Integer call() throws IOException {
        return destination.run(this, store -> show(store.list()));
    }

    private int show(List<Entry> backups) throws IOException {
        if (wantsJson())
            return printJson(
                    json -> json.objects("backups", backups, backup -> listed(json, backup)));
        boolean isMixed = backups.stream().map(Entry::history).distinct().count() > 1;
        var table =
                isMixed
                        ? new Table("NAME", "TIME", "SIZE", "HISTORY", "CLUSTER", "REVISION")
                        : new Table("NAME", "TIME", "SIZE");
        for (Entry backup : backups) {
            String time = backup.time().truncatedTo(ChronoUnit.SECONDS).toString();
            String size = Text.size(backup.bytes());
            String revision =
                    backup.manifest().map(manifest -> "" + manifest.revision()).orElse("-");
            String cluster = backup.manifest().map(BackupManifest::cluster).orElse("-");
            if (isMixed) table.row(backup.name(), time, size, backup.history(), cluster, revision);
            else table.row(backup.name(), time, size);
        }
        table.print(streams());
        return ExitCode.DONE;
    }

    private static Json listed(Json json, Entry backup) {
        fields(json, backup);
        backup.manifest()
                .ifPresent(manifest ->
                        json.field("sequence", manifest.sequence())
                                .field("cluster_id", manifest.cluster())
                                .field("revision", manifest.revision()));
        return json;
    }

    static Json fields(Json json, Entry backup) {
        return json.field("name", backup.name())
                .field("time_ms", backup.time().toEpochMilli())
                .field("bytes", backup.bytes())
                .field("encrypted", backup.isEncrypted())
                .field("history", backup.history());
    }
}
