package io.quorate.cli.backup;

import io.quorate.cli.backup.Backup.OnFlaw;
import io.quorate.cli.base.Directories;
import io.quorate.cli.base.SharedOption;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.base.TempFileName;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.output.Json;
import io.quorate.client.Groups;
import io.quorate.client.KvClient;
import io.quorate.client.SavedKeyspace;
import io.quorate.wire.BackupFrame;
import io.quorate.wire.KeyspaceFile;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

@Command(
        name = "snapshot",
        description = "Saves a backup of the cluster to a file, or checks such a file.",
        footer = {
            "",
            "save    asks the leader of each group for a snapshot and writes them to FILE, which",
            "        must not exist. Each is the state of one moment, with its history. Writes go",
            "        on meanwhile. If no majority is up, kvctl saves what the first endpoint that",
            "        answers has, and warns that acknowledged writes may be missing. Only you can",
            "        read FILE. Transactions across groups pause for a moment, so that FILE has",
            "        all parts of each or none.",
            "status  checks every byte of FILE, or of a directory, and prints which revision it",
            "        holds. It also checks a file of 'kvctl keyspace save'.",
            "",
            "With '-' as FILE, save writes the backup to standard output and its report to",
            "standard error, and status reads standard input. Keep the output only after exit",
            "code 0.",
            "",
            "'kvctl backup verify FILE' checks FILE as a restore would. 'kvctl backup restore",
            "FILE' prints the 'kvd --restore-from' command for each member of a new cluster.",
            "",
            "--timeout limits each request, not the whole command.",
            "",
            "Examples:",
            "  kvctl snapshot save backup.qs",
            "  kvctl snapshot save --directory backup",
            "  kvctl snapshot save - | gzip > backup.qs.gz",
            "  kvctl snapshot status backup.qs -o json"
        })
public final class SnapshotCommand extends Subcommand {

    private static final String NOT_UP_TO_DATE =
            "no majority confirmed that this is the latest state, so acknowledged writes may be"
                    + " missing";

    enum Action {
        save,
        status
    }

    @Parameters(
            index = "0",
            paramLabel = "ACTION",
            description = "What to do: ${COMPLETION-CANDIDATES}.")
    private Action action;

    @Parameters(index = "1", paramLabel = "FILE", description = "The file of the backup.")
    private Path file;

    @Option(
            names = "--up-to-date",
            description = "With save: fail if acknowledged writes may be missing.")
    private boolean wantsUpToDate;

    @Option(
            names = "--allow-torn",
            description =
                    "With save: go on if the backup has only parts of some"
                            + " transactions across groups, as it may"
                            + " while a group has no majority.")
    private boolean allowsTorn;

    @Option(
            names = "--directory",
            description =
                    "With save: make FILE a directory, with a file for each group. Several groups"
                            + " are saved at once. A restoring member needs no placed groups of"
                            + " others.")
    private boolean isDirectory;

    @Override
    public Set<SharedOption> uses() {
        return action == Action.status
                ? EnumSet.of(SharedOption.OUTPUT)
                : SharedOption.ofRequests();
    }

    @Override
    protected int run(KvClient client) throws IOException {
        if (wantsUpToDate && action == Action.status)
            throw usageError("only 'save' takes --up-to-date");
        if (allowsTorn && action == Action.status)
            throw usageError("only 'save' takes --allow-torn");
        if (isDirectory && (action == Action.status || isStream()))
            throw usageError("only 'save' to a path takes --directory");
        if (action == Action.status) return status();
        if (!isStream()) return save(client);
        if (streams().outIsTerminal())
            throw usageError("a backup is not text: send it to a file or a pipe");
        return save(client, Optional.empty());
    }

    private boolean isStream() {
        return file.toString().equals("-");
    }

    private int save(KvClient client) throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            return refuse("FILE_EXISTS", "the file " + file + " exists already");
        }
        Path temp = TempFileName.of(file);
        try {
            if (isDirectory) PrivateFiles.createDirectory(temp);
            else PrivateFiles.createFile(temp);
        } catch (IOException nowhere) {
            String why = file + " cannot be created: " + FileErrors.reason(nowhere);
            throw new IOException(why + "; nothing was saved", nowhere);
        }
        try {
            return save(client, Optional.of(temp));
        } finally {
            PrivateFiles.delete(temp);
        }
    }

    /**
     * Writes the backup to {@code temp}, and then renames {@code temp} to the backup's file.
     * Without {@code temp}, writes the backup to standard output.
     */
    private int save(KvClient client, Optional<Path> temp) throws IOException {
        OnFlaw unconfirmed = wantsUpToDate ? OnFlaw.REFUSE : OnFlaw.SAVE;
        OnFlaw torn = allowsTorn ? OnFlaw.SAVE : OnFlaw.REFUSE;
        var backup = new Backup(client, globals().endpoints(), unconfirmed, torn);
        try {
            if (temp.isPresent()) writeFile(backup, temp.get());
            else backup.writeTo(streams().out());
        } catch (Backup.NotUpToDate refused) {
            printError("NOT_UP_TO_DATE", NOT_UP_TO_DATE + "; nothing was saved");
            printDoubts(backup);
            return ExitCode.NOT_FOUND_OR_REFUSED;
        } catch (Backup.NotWhole refused) {
            String advice = "See 'kvctl transactions list', or use --allow-torn";
            String why = backup.whyTorn().orElseThrow() + "; nothing was saved. " + advice;
            return refuse("TORN", why);
        } catch (FileAlreadyExistsException another) {
            String why = "another process has created the file " + file + " meanwhile";
            return refuse("FILE_EXISTS", why);
        } catch (IOException failed) {
            String result = isStream() ? "; the output is no backup" : "; nothing was saved";
            throw new IOException(FileErrors.message(failed) + result, failed);
        }
        if (temp.isPresent()) fsyncDirectory();
        boolean isUpToDate = backup.doubts().isEmpty();
        String report = report(backup.saved(), "saved", Optional.of(isUpToDate));
        if (isStream()) streams().error(report);
        else streams().line(report);
        if (!isUpToDate) printNote(NOT_UP_TO_DATE + ".");
        String warning = "the backup has only parts of some transactions: ";
        backup.whyTorn().ifPresent(why -> printNote(warning + why + "."));
        printDoubts(backup);
        return ExitCode.DONE;
    }

    /**
     * Prints on standard error why the backup might be missing acknowledged writes. Prints nothing
     * with JSON output, where a failed command must print only one line: its JSON error.
     */
    private void printDoubts(Backup backup) {
        if (wantsJson()) return;
        backup.doubts().forEach(doubt -> streams().error("Cause: " + doubt + "."));
    }

    private void writeFile(Backup backup, Path temp) throws IOException {
        if (isDirectory) {
            backup.writeTo(temp);
            Directories.fsyncParentOf(temp.resolve(BackupFrame.MANIFESTS_FILE));
        } else {
            PrivateFiles.write(temp, backup::writeTo);
        }
        Files.move(temp, file);
    }

    private void fsyncDirectory() throws IOException {
        try {
            Directories.fsyncParentOf(file);
        } catch (IOException failed) {
            String result = "; " + file + " is complete, but may not survive a power cut";
            throw new IOException(FileErrors.message(failed) + result, failed);
        }
    }

    private int status() throws IOException {
        Path first = BackupFrame.firstFile(file);
        if (!isStream() && Files.isDirectory(first))
            throw new IOException(
                    file + " is a directory without the file manifests, so it is no backup");
        try (InputStream in = isStream() ? streams().in() : Files.newInputStream(first)) {
            var buffered = new BufferedInputStream(in, 1 << 20);
            if (KeyspaceFile.isOne(buffered))
                return print(new KeyspaceFile.Reader(buffered).check());
            var checked = BackupFile.check(file, buffered);
            streams().line(report(checked, "sound", Optional.empty()));
            return ExitCode.DONE;
        } catch (SavedSnapshot.CorruptException | KeyspaceFile.InvalidException why) {
            return refuse("NOT_SOUND", file + ": " + why.getMessage());
        } catch (NoSuchFileException gone) {
            return refuse("NO_FILE", "there is no file " + file);
        }
    }

    private int print(KeyspaceFile.Summary sound) throws IOException {
        SavedKeyspace saved = SavedKeyspaceFormatter.saved(sound.keyspace().getName(), sound);
        return print(
                "sound, " + SavedKeyspaceFormatter.words(saved),
                json -> SavedKeyspaceFormatter.fields(json, file, saved));
    }

    /**
     * Summarizes a backup, which has one snapshot for each consensus group. The numbers of files
     * and bytes are totals over all groups. The revision and log position are those of group 1,
     * which stores the members, users and default keyspace. If there are several groups, the
     * summary also lists the figures of each.
     */
    private String report(
            SortedMap<Integer, SavedSnapshot> groups, String word, Optional<Boolean> isUpToDate) {
        SavedSnapshot first = groups.get(Groups.FIRST);
        var files = groups.values().stream().flatMap(group -> group.files().stream()).toList();
        var all = new SavedSnapshot(first.term(), first.index(), first.revision(), files);
        if (!wantsJson()) {
            var text = new StringBuilder(word + ", " + words(all));
            if (groups.size() > 1) {
                groups.forEach(
                        (number, part) -> text.append("\n  group " + number + ": " + words(part)));
            }
            return text.toString();
        }
        Json json = fields(new Json().object().field("file", file.toString()), all);
        isUpToDate.ifPresent(upToDate -> json.field("up_to_date", upToDate));
        if (groups.size() > 1) {
            json.list("groups");
            groups.forEach(
                    (number, part) -> fields(json.object().field("group", number), part).end());
            json.endList();
        }
        return json.end().toString();
    }

    private static Json fields(Json json, SavedSnapshot snapshot) {
        return json.field("revision", snapshot.revision())
                .field("term", snapshot.term())
                .field("index", snapshot.index())
                .field("bytes", snapshot.bytes())
                .field("files", snapshot.files().size());
    }

    private static String words(SavedSnapshot snapshot) {
        return "revision %s, entry %s of term %s, %s bytes in %s files"
                .formatted(
                        snapshot.revision(),
                        snapshot.index(),
                        snapshot.term(),
                        snapshot.bytes(),
                        snapshot.files().size());
    }
}
