package io.quorate.cli.backup;

import io.quorate.cli.backup.BackupStore.Entry;
import io.quorate.cli.base.KvctlCommand;
import io.quorate.cli.base.SharedOption;
import io.quorate.client.Groups;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

@Command(
        name = "fetch",
        description = "Copies a backup from DEST to a file, decrypts it and checks every byte.",
        footer = {
            "",
            "Without --name it takes the backup that was saved last. If DEST has unrelated or",
            "forked histories, it lists them and stops.",
            "",
            "It needs no cluster. 'kvctl backup restore' also fetches a backup, and prints the",
            "command that starts each member of a new cluster from it."
        })
final class BackupFetchCommand extends KvctlCommand {

    @Mixin private DestinationParameter destination;

    @Mixin private BackupChoice choice;

    @Parameters(index = "1", paramLabel = "FILE", description = "The file to create.")
    private Path file;

    @Override
    public Set<SharedOption> uses() {
        return Set.of(SharedOption.OUTPUT);
    }

    @Override
    public Integer call() throws IOException {
        if (file.toString().equals("-")) throw usageError("FILE must be a path, not '-'");
        choice.validate(this);
        return destination.run(this, this::fetch);
    }

    private int fetch(BackupStore store) throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS))
            throw new BackupError("FILE_EXISTS", "the file " + file + " exists already");
        Entry backup = choice.choose(this, store, store.listWithRemains());
        if (backup.isEncrypted()) choice.requireKey(this, backup.name());
        Path temp = PrivateFiles.createTempFor(file);
        var checked = new AtomicLong();
        PrivateFiles.saveAs(
                file,
                temp,
                out -> {
                    choice.download(store, backup, temp, out);
                    checked.set(check(backup, temp));
                });
        long revision = checked.get();
        return print(
                "fetched " + backup.name() + ", revision " + revision,
                json ->
                        BackupListCommand.fields(json, backup)
                                .field("revision", revision)
                                .field("file", file.toString()));
    }

    /**
     * Checks the integrity of a downloaded backup, and returns the revision of its consensus group
     * 1 (the group that stores the members, users and default keyspace).
     *
     * @param plain the backup's unencrypted local copy
     */
    private static long check(Entry backup, Path plain) throws IOException {
        try (var in = new BufferedInputStream(Files.newInputStream(plain))) {
            return BackupFile.check(plain, in).get(Groups.FIRST).revision();
        } catch (SavedSnapshot.CorruptException why) {
            throw new BackupError("NOT_SOUND", backup.name() + ": " + why.getMessage());
        }
    }
}
