package io.quorate.cli.backup;

import io.quorate.cli.backup.BackupStore.Entry;
import io.quorate.cli.base.KvctlCommand;
import io.quorate.cli.base.SharedOption;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

@Command(
        name = "delete",
        description = "Deletes all backups of some histories at DEST.",
        footer = {
            "",
            "'kvctl backup save --keep' deletes only backups of the cluster's own history. This",
            "deletes the others, such as those from before a restore. It needs no cluster."
        })
final class BackupDeleteCommand extends KvctlCommand {

    @Mixin private DestinationParameter destination;

    @Option(
            names = "--history",
            paramLabel = "ID",
            required = true,
            split = ",",
            description =
                    "The histories, as 'kvctl backup list' names them. Backups of 0.4.0 have the"
                            + " history 'unknown'.")
    private List<String> histories;

    @Override
    public Set<SharedOption> uses() {
        return Set.of(SharedOption.OUTPUT);
    }

    @Override
    public Integer call() throws IOException {
        return destination.run(this, this::delete);
    }

    private int delete(BackupStore store) throws IOException {
        List<Entry> chosen =
                store.listWithRemains().stream()
                        .filter(backup -> histories.contains(backup.history()))
                        .toList();
        for (String history : histories) {
            if (chosen.stream().noneMatch(backup -> backup.history().equals(history)))
                throw new BackupError(
                        "NO_BACKUP",
                        "%s has no backup of the history '%s'; nothing was deleted"
                                .formatted(store.destination(), history));
        }
        List<String> deleted = store.delete(chosen);
        String text =
                deleted.stream().map(name -> "deleted " + name).collect(Collectors.joining("\n"));
        return print(
                deleted.isEmpty() ? "deleted the remains of failed uploads" : text,
                json -> json.field("deleted", deleted));
    }
}
