package io.quorate.cli.backup;

import io.quorate.cli.backup.BackupStore.Entry;
import io.quorate.cli.base.KvctlCommand;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/** The options that choose one backup at a destination, and decrypt it. */
final class BackupChoice {

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "The backup, as 'kvctl backup list' names it. Default: the newest.")
    private Optional<String> name = Optional.empty();

    @Option(
            names = "--identity",
            paramLabel = "FILE",
            description = "The secret key for an encrypted backup, as 'age-keygen' writes it.")
    private Optional<Path> identity = Optional.empty();

    void validate(KvctlCommand command) {
        if (identity.isPresent() && !Files.isReadable(identity.get()))
            throw command.usageError("--identity names no file that you can read");
        if (identity.isPresent() && !Files.isReadable(Age.pathForChild(identity.get())))
            throw command.usageError("on this system, --identity takes a file or a named pipe");
    }

    boolean hasName() {
        return name.isPresent();
    }

    /**
     * Chooses from {@code listed} the backup given by {@code --name}, or else the newest backup.
     * Skips incomplete backups, and prints a warning for each one that is newer than the chosen
     * backup.
     */
    Entry choose(KvctlCommand command, BackupStore store, List<Entry> listed) throws BackupError {
        List<Entry> named =
                listed.stream()
                        .filter(backup -> name.map(backup.name()::equals).orElse(true))
                        .toList();
        List<Entry> found = named.stream().filter(Entry::isComplete).toList();
        String which = name.map(given -> " " + given).orElse("");
        if (found.isEmpty()) {
            String remains = named.isEmpty() ? "" : ": " + whyIncomplete(named.getLast());
            throw new BackupError(
                    "NO_BACKUP", store.destination() + " has no backup" + which + remains);
        }
        Entry chosen =
                NewestBackup.among(found, Instant.now())
                        .orElseThrow(() -> ambiguous(store.destination(), found));
        named.stream()
                .filter(backup -> !backup.isComplete() && backup.time().isAfter(chosen.time()))
                .forEach(backup -> command.printWarning("the newer " + whyIncomplete(backup)));
        return chosen;
    }

    private static String whyIncomplete(Entry remains) {
        return remains.name()
                + (remains.bytes() == 0
                        ? " does not count, because its data is missing"
                        : " does not count, because its .sha256 file is missing. Unless it is still"
                                + " being saved, check it by its path with 'kvctl backup verify'");
    }

    private static BackupError ambiguous(Destination destination, List<Entry> backups) {
        var lastOfEach = new LinkedHashMap<String, String>();
        for (Entry backup : backups) {
            String whose =
                    backup.manifest()
                            .map(manifest ->
                                    "history "
                                            + manifest.history()
                                            + " of cluster "
                                            + manifest.cluster())
                            .orElse("history " + backup.history());
            String revision =
                    backup.manifest()
                            .map(manifest -> ", revision " + manifest.revision())
                            .orElse("");
            lastOfEach.put(whose, whose + " ends with " + backup.name() + revision);
        }
        String why =
                backups.getLast().manifest().isPresent()
                        ? "has backups of unrelated or forked histories"
                        : "has backups without a manifest, and one is dated in the future";
        return new BackupError(
                "AMBIGUOUS",
                "%s %s: %s. See 'kvctl backup list', and choose a backup with --name"
                        .formatted(destination, why, String.join("; ", lastOfEach.values())));
    }

    /** Throws a usage error unless this encrypted backup can be decrypted here. */
    void requireKey(KvctlCommand command, String backup) {
        if (identity.isEmpty())
            throw command.usageError(backup + " is encrypted, so it needs --identity");
        try {
            Age.checkIsInstalled();
        } catch (IllegalArgumentException missing) {
            throw command.usageError(missing.getMessage());
        }
    }

    /**
     * Downloads a backup to {@code out}, and decrypts it if needed. The checksum is verified before
     * decryption, to tell a damaged file from a wrong key.
     *
     * @param target the file that {@code out} writes; the encrypted copy is kept beside it
     */
    void download(BackupStore store, Entry backup, Path target, OutputStream out)
            throws IOException {
        if (!backup.isEncrypted()) {
            store.read(backup, out);
            return;
        }
        try (var encrypted = new ScratchFile(target.toAbsolutePath().getParent())) {
            store.read(backup, encrypted.out());
            decrypt(encrypted.in(), out);
        }
    }

    void decrypt(InputStream in, OutputStream out) throws IOException {
        Age.decrypt(identity.orElseThrow(), in, out);
    }
}
