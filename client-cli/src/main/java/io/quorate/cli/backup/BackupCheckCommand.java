package io.quorate.cli.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.cli.backup.BackupStore.Entry;
import io.quorate.cli.backup.PrivateFiles.Content;
import io.quorate.cli.base.KvctlCommand;
import io.quorate.cli.base.SharedOption;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.output.Json;
import io.quorate.wire.BackupFrame;
import io.quorate.wire.KeyspaceFile;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The base of the commands that fetch one backup and check it as a restore would. */
abstract class BackupCheckCommand extends KvctlCommand {

    /** The backup that the user has selected with the DEST argument and the options. */
    sealed interface Source {

        /** The backup's name in messages to the user. */
        String name();

        /**
         * A backup in a backup store, the place that the DEST argument names. {@code listed} holds
         * all complete backups in that store.
         */
        record Stored(BackupStore store, Entry backup, List<Entry> listed) implements Source {
            @Override
            public String name() {
                return backup.name();
            }
        }

        /**
         * A single backup that the DEST argument names by its path. The backup is a file or
         * directory from {@code kvctl snapshot save}, or a file copied out of a backup store.
         */
        record Local(Path path, boolean isEncrypted) implements Source {
            @Override
            public String name() {
                return path.toString();
            }
        }
    }

    /**
     * A backup that has passed the trial restore. Each of the {@code warnings} is a sentence
     * without its final period.
     */
    record Checked(Source source, TrialRestore trial, List<String> warnings) {

        String summary() {
            String time =
                    source instanceof Source.Stored(_, Entry backup, _)
                            ? ", saved at " + backup.time().truncatedTo(ChronoUnit.SECONDS)
                            : "";
            return source.name() + " can be restored: revision " + trial.revision() + time;
        }

        Json fields(Json json) {
            if (source instanceof Source.Stored(_, Entry backup, _))
                BackupListCommand.fields(json, backup);
            else json.field("name", source.name());
            return json.field("revision", trial.revision())
                    .field("users", trial.hasUsers())
                    .field("warnings", warnings);
        }
    }

    private static final String AGE_HEAD = "age-encryption.org/";
    private static final String ARMORED_AGE_HEAD = "-----BEGIN AGE ";

    @Mixin private DestinationParameter destination;

    @Mixin private BackupChoice choice;

    @Option(
            names = "--restore-without-history",
            paramLabel = "KEYSPACES",
            description =
                    "Leave out the old revisions of these keyspaces, because they are damaged."
                            + " 'default' stands for all keyspaces of group 1.")
    private Optional<String> withoutHistory = Optional.empty();

    @Option(
            names = "--temp-dir",
            paramLabel = "DIR",
            description = "Where the backup is unpacked for the check. Default: TMPDIR, or /tmp.")
    private Optional<Path> tempDirectory = Optional.empty();

    @Override
    public final Set<SharedOption> uses() {
        return Set.of(SharedOption.OUTPUT);
    }

    /**
     * Does the command's work on the backup, and returns the exit code. {@code scratch} is an empty
     * temporary directory, which is deleted afterwards.
     */
    abstract int run(Source source, Path scratch) throws IOException;

    @Override
    public final Integer call() throws IOException {
        choice.validate(this);
        return destination.run(
                this,
                store -> {
                    Source source = find(store);
                    Path scratch = createScratch();
                    try {
                        return run(source, scratch);
                    } finally {
                        PrivateFiles.delete(scratch);
                    }
                });
    }

    private Path createScratch() throws IOException {
        Path parent = tempDirectory.orElseGet(streams()::temporaryDirectory);
        try {
            return Files.createTempDirectory(parent, "kvctl-backup");
        } catch (IOException failed) {
            String why = FileErrors.reason(failed);
            throw new IOException("cannot create a directory in " + parent + ": " + why, failed);
        }
    }

    private Source find(BackupStore store) throws IOException {
        if (store.destination() instanceof DirectoryDestination(Path path)) {
            if (Files.isRegularFile(BackupFrame.firstFile(path))) return local(path);
            if (Files.notExists(path))
                throw new IOException("there is no file or directory " + path);
        }
        List<Entry> withRemains = store.listWithRemains();
        List<Entry> listed = withRemains.stream().filter(Entry::isComplete).toList();
        if (listed.isEmpty())
            throw new BackupError(
                    "NO_BACKUP",
                    store.destination()
                            + " has no backup of 'kvctl backup save' with its .sha256 file. DEST"
                            + " is the directory or prefix that holds the backups, or the path of"
                            + " one local file");
        Entry backup = choice.choose(this, store, withRemains);
        if (backup.isEncrypted()) choice.requireKey(this, backup.name());
        return new Source.Stored(store, backup, listed);
    }

    private Source local(Path path) throws IOException {
        if (choice.hasName()) throw usageError(path + " is one backup, so it takes no --name");
        String head = headOf(BackupFrame.firstFile(path));
        boolean isEncrypted = head.startsWith(AGE_HEAD) || head.startsWith(ARMORED_AGE_HEAD);
        if (isEncrypted) choice.requireKey(this, path.toString());
        return new Source.Local(path, isEncrypted);
    }

    private static String headOf(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(AGE_HEAD.length()), ISO_8859_1);
        }
    }

    /**
     * The flag {@code --restore-without-history} and its value, to pass on to kvd; empty if the
     * user did not give that option to kvctl.
     */
    final List<String> historyFlags() {
        return withoutHistory
                .map(keyspaces -> List.of("--restore-without-history", keyspaces))
                .orElse(List.of());
    }

    /** The backup's path if kvd can read it without a download or decryption; otherwise empty. */
    static Optional<Path> inPlace(Source source) {
        return source instanceof Source.Local(Path path, boolean isEncrypted) && !isEncrypted
                ? Optional.of(path)
                : Optional.empty();
    }

    /**
     * Checks that a backup can be restored, by running a trial restore.
     *
     * @param file where kvd reads the backup. For an unencrypted local backup, this is the backup's
     *     own path. Any other backup is first downloaded or decrypted into this file
     * @param flags the kvd flags that the real restore will use
     */
    final Checked check(Source source, Path file, Path scratch, List<String> flags)
            throws IOException {
        Optional<BackupError> mismatch = fetch(source, file);
        requireWholeCluster(source.name(), BackupFrame.firstFile(file));
        var trial = TrialRestore.run(this, source.name(), file, scratch, flags);
        List<String> warnings = new ArrayList<>(trial.warnings());
        if (mismatch.isPresent()) {
            if (withoutHistory.isEmpty()) throw mismatch.get();
            warnings.add(source.name() + " does not match its .sha256 file");
        }
        withoutHistory.ifPresent(
                names -> warnings.add("no earlier revision of " + names + " is restored"));
        return new Checked(source, trial, warnings);
    }

    /**
     * Downloads or decrypts the backup into {@code file}, if needed.
     *
     * @return the checksum error, if an unencrypted download does not match its checksum. The error
     *     is not thrown, because the backup may still be usable: the damage may affect only old
     *     revisions, which a restore can leave out
     */
    private Optional<BackupError> fetch(Source source, Path file) throws IOException {
        switch (source) {
            case Source.Stored(BackupStore store, Entry backup, _) -> {
                try {
                    write(source, file, out -> choice.download(store, backup, file, out));
                } catch (BackupError mismatch) {
                    if (backup.isEncrypted() || Files.size(file) == 0) throw mismatch;
                    return Optional.of(mismatch);
                }
            }
            case Source.Local(Path path, boolean isEncrypted) -> {
                if (!isEncrypted) break;
                try (InputStream in = Files.newInputStream(path)) {
                    write(source, file, out -> choice.decrypt(in, out));
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Writes the file, and adds its directory to any I/O error message, because a "disk full" error
     * names no path.
     */
    private static void write(Source source, Path file, Content content) throws IOException {
        try {
            PrivateFiles.write(file, content);
        } catch (BackupError refused) {
            throw refused;
        } catch (IOException failed) {
            Path directory = file.toAbsolutePath().getParent();
            throw new IOException(
                    "cannot fetch %s into %s: %s"
                            .formatted(source.name(), directory, FileErrors.message(failed)),
                    failed);
        }
    }

    /**
     * Throws if the file is a saved keyspace or a JSON export, which users mistake for a cluster
     * backup. The error names the command that loads such a file.
     */
    private static void requireWholeCluster(String name, Path file) throws IOException {
        String what;
        if (KeyspaceFile.isOne(file))
            what = "holds one keyspace. Load it with 'kvctl keyspace restore'";
        else if (headOf(file).startsWith("{"))
            what = "is JSON. If it is an export, load it with 'kvctl import'";
        else return;
        throw new BackupError(
                "NOT_A_BACKUP", name + " is no backup of a whole cluster: it " + what);
    }
}
