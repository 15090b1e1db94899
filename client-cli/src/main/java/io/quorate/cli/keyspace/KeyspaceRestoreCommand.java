package io.quorate.cli.keyspace;

import io.quorate.cli.backup.SavedKeyspaceFormatter;
import io.quorate.cli.base.DistributionPrograms;
import io.quorate.cli.base.Interruption;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.group.GroupCommand;
import io.quorate.cli.output.ErrorMessages;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.output.ProgressLine;
import io.quorate.client.DoneException;
import io.quorate.client.Keyspace;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KeyspaceLoader;
import io.quorate.client.KeyspaceState;
import io.quorate.client.Keyspaces;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.SavedKeyspace;
import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;
import io.quorate.wire.KeyspaceFile;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

@Command(
        name = "restore",
        description = "Creates a keyspace from a file, in the running cluster.",
        footer = {
            "",
            "kvctl checks all of FILE first. The keyspace gets a group of its own, and the limits",
            "in FILE unless you give others. Keys keep their revisions and leases, and then the",
            "revision jumps above all that the cluster has given out. If the restore stops, the",
            "keyspace stays loading, and the same command continues it. --timeout limits each",
            "request, not the whole command.",
            "",
            "Examples:",
            "  kvctl keyspace restore shop.qs --owner shop",
            "  kvctl keyspace restore shop.qs --as shop-copy --copies 3",
            "  kvctl keyspace restore backup.qs --from shop"
        })
final class KeyspaceRestoreCommand extends Subcommand {

    private static final long REVISION_FLOOR_MAX = 1L << 52;

    @Parameters(
            paramLabel = "FILE",
            description = "A file of 'kvctl keyspace save', or '-' for standard input.")
    private Path file;

    @Option(
            names = "--as",
            paramLabel = "NAME",
            description = "The name of the new keyspace. Default: that of the saved one")
    private Optional<String> newName;

    @Option(
            names = "--from",
            paramLabel = "KEYSPACE",
            description =
                    "FILE is the backup of a whole cluster: take this keyspace out of it,"
                            + " in TMPDIR.")
    private Optional<String> from;

    @Option(
            names = "--copies",
            paramLabel = "N",
            description = "How many members hold the keys: 1 to 7. Default: all members")
    private Optional<Integer> copies;

    @Option(
            names = "--revision-floor",
            paramLabel = "REVISION",
            description =
                    "Jump above this revision too: the highest that clients have seen in"
                            + " another cluster.")
    private long floor;

    @Mixin private TenantOptions tenant;
    @Mixin private KeyspaceOptions options;

    @Override
    protected int run(KvClient client) throws IOException {
        copies.ifPresent(number -> checkRange("--copies", number, 1, GroupCommand.COPIES_MAX));
        if (floor < 0 || floor > REVISION_FLOOR_MAX)
            throw usageError("--revision-floor is from 0 to 2^52");
        boolean isStream = file.toString().equals("-");
        if (isStream) rejectOptions("with standard input", "--from");
        else if (Files.notExists(file)) return refuse("NO_FILE", "there is no file " + file);
        if (from.isEmpty() && KeyspaceFile.isWholeBackup(file))
            return refuseUnchanged(
                    "NOT_SOUND",
                    file
                            + " is the backup of a whole cluster: choose one keyspace"
                            + " with --from KEYSPACE");
        if (from.isPresent() && KeyspaceFile.isOne(file))
            return refuseUnchanged(
                    "NOT_SOUND", file + " holds only one keyspace: leave out --from");
        if (from.isEmpty()) FileErrors.checkIsNoDirectory(file);
        if (from.isEmpty() && !isStream && Files.isRegularFile(file)) return restore(client, file);
        Path directory = Files.createTempDirectory(streams().temporaryDirectory(), "kvctl-restore");
        try {
            Path copy = directory.resolve("keyspace");
            if (from.isPresent()) return restoreFromBackup(client, from.get(), copy);
            // Copy the input to a file: the restore reads it twice, and a pipe can be read only
            // once.
            try (InputStream in = isStream ? streams().in() : Files.newInputStream(file)) {
                Files.copy(in, copy);
            }
            return restore(client, copy);
        } finally {
            deleteTree(directory);
        }
    }

    /**
     * Extracts one keyspace from a cluster backup, and restores it. The extraction runs kvd,
     * because only kvd can read the store files in a backup.
     */
    private int restoreFromBackup(KvClient client, String keyspace, Path copy) throws IOException {
        Path kvd = DistributionPrograms.path("kvd");
        if (!Files.isExecutable(kvd))
            return refuseUnchanged("NO_FILE", "--from needs " + kvd + ", which does not exist");
        Process process =
                new ProcessBuilder(
                                kvd.toString(),
                                "extract-keyspace",
                                file.toAbsolutePath().toString(),
                                keyspace,
                                copy.toString())
                        .redirectErrorStream(true)
                        .start();
        List<String> said;
        try (var output = process.inputReader(StandardCharsets.UTF_8)) {
            said = output.lines().toList();
        }
        int code = process.onExit().join().exitValue();
        if (wasInterrupted()) return Interruption.EXIT_CODE;
        if (code == 0) return restore(client, copy);
        String why =
                said.stream()
                        .filter(line -> line.startsWith("kvd: "))
                        .findFirst()
                        .map(line -> line.replaceAll("^kvd: |\\.$", ""))
                        .orElse("kvd ended with exit code " + code + ": " + String.join(" ", said));
        return refuseUnchanged("NOT_SOUND", why);
    }

    private int restore(KvClient client, Path path) throws IOException {
        CheckedFile checked;
        try {
            checked = CheckedFile.of(path);
        } catch (KeyspaceFile.InvalidException why) {
            return refuseUnchanged("NOT_SOUND", file + ": " + why.getMessage());
        }
        String name = newName.orElse(checked.summary().keyspace().getName());
        Keyspaces keyspaces = client.keyspaces();
        Optional<KeyspaceState> existing = find(keyspaces, name);
        if (existing.isPresent()) {
            Optional<String> source = existing.get().loading().map(KeyspaceState.Progress::source);
            if (!source.equals(Optional.of(checked.source()))) {
                String what = source.map(other -> " is loading from " + other).orElse(" exists");
                return refuseUnchanged(
                        "KEYSPACE_EXISTS",
                        "the keyspace "
                                + name
                                + what
                                + ": delete it, or choose another name with --as");
            }
            if (existing.get().header().revision() < floor)
                return refuseUnchanged(
                        "KEYSPACE_EXISTS",
                        "the keyspace "
                                + name
                                + " began to load without this --revision-floor: delete it first");
        }
        Optional<String> home =
                tenant.homeOfOwner(client).filter(currentHome -> !currentHome.equals(name));
        // A user can own only one keyspace, called the user's "home". So refuse the restore if the
        // --owner user already owns another keyspace. As an exception, the ownership may move from
        // the keyspace that was backed up to its restored copy.
        if (home.isPresent() && !home.get().equals(checked.summary().keyspace().getName()))
            return refuseUnchanged("INVALID", tenant.whyOwnerStays(home.get(), name));
        KeyspaceLimits limits = checked.limits(options.limits());
        Optional<String> tooSmall = checked.whyNotWithin(limits);
        if (existing.isEmpty() && tooSmall.isPresent())
            return refuseUnchanged("KEYSPACE_FULL", tooSmall.get());
        String wayOn = "run the command again to continue, or delete the keyspace " + name;
        KeyspaceLoader loader;
        try {
            loader =
                    existing.isPresent()
                            ? resume(keyspaces, existing.get())
                            : create(keyspaces, name, limits, checked);
        } catch (OutcomeUnknownException | DoneException why) {
            return stopped(why, wayOn);
        }
        if (home.isEmpty()) addOwner(client, name);
        long revision;
        var keys = new AtomicLong();
        try (var _ = ProgressLine.show(streams(), "restore", keys::get)) {
            checked.load(loader, tenant.owner(), keys::incrementAndGet);
            revision = loader.finish(loader.baseRevision());
        } catch (KvException why) {
            return stopped(why, wayOn);
        }
        try {
            tenant.setOwner(client, name);
        } catch (KvException why) {
            return stopped(why, "the keyspace is restored, but " + tenant.ownerAdvice(name));
        }
        home.ifPresent(old ->
                printWarning(
                        "the home of "
                                + tenant.owner()
                                + " is now "
                                + name
                                + ", and no longer "
                                + old));
        if (hasUsers(client))
            printWarning(
                    "grants are not restored: if roles had rights in the saved keyspace,"
                            + " give them again with 'kvctl role grant --keyspace "
                            + name
                            + "'");
        SavedKeyspace saved = SavedKeyspaceFormatter.saved(name, checked.summary());
        return print(
                "restored "
                        + SavedKeyspaceFormatter.words(saved)
                        + "; its revision is now "
                        + revision,
                json ->
                        SavedKeyspaceFormatter.fields(json, file, saved)
                                .field("new_revision", revision));
    }

    /**
     * Sets the keyspace's owner, and creates that user if needed. This happens before the keys and
     * leases are restored, because a lease can be restored only if the user who owns it exists.
     */
    private void addOwner(KvClient client, String name) {
        try {
            tenant.setOwner(client, name);
        } catch (KvException refused) {
            // Continue: the last step of the restore sets the owner again, and reports the error if
            // that fails too.
        }
    }

    /** Whether user authentication is enabled. Returns true if the status request fails. */
    private static boolean hasUsers(KvClient client) {
        try {
            return client.auth().status().enabled();
        } catch (KvException unknown) {
            return true;
        }
    }

    /**
     * Deletes a temporary directory. The deletion is recursive because a killed {@code kvd
     * extract-keyspace} process may have left a subdirectory behind.
     */
    private static void deleteTree(Path directory) throws IOException {
        try (var paths = Files.walk(directory)) {
            for (Path path : paths.toList().reversed()) Files.delete(path);
        }
    }

    private static Optional<KeyspaceState> find(Keyspaces keyspaces, String name) {
        try {
            return Optional.of(keyspaces.state(name));
        } catch (KvException why) {
            if (why.reason() != Reason.KEYSPACE_NOT_FOUND) throw why;
            return Optional.empty();
        }
    }

    private KeyspaceLoader create(
            Keyspaces keyspaces, String name, KeyspaceLimits limits, CheckedFile checked) {
        KeyspaceFile.Summary saved = checked.summary();
        long history =
                options.historyBytesMax().orElse(saved.keyspace().getLimits().getHistoryBytesMax());
        return keyspaces.createLoading(
                name,
                limits,
                tenant.settings(copies, history),
                checked.source(),
                saved.revision(),
                floor);
    }

    /**
     * Resumes an interrupted restore. The restore might have stopped because the keyspace reached a
     * limit, so this method first sets any new limits that the command line gives.
     */
    private KeyspaceLoader resume(Keyspaces keyspaces, KeyspaceState state) {
        Keyspace keyspace = state.keyspace();
        Optional<Long> history = options.historyBytesMax();
        if (history.isPresent())
            keyspaces.alterTenant(keyspace.name(), options.limits(), history.get());
        else if (!options.limits().equals(KeyspaceLimits.NONE))
            keyspaces.alter(keyspace.name(), options.limits());
        return keyspaces.continueLoad(keyspace, state.loading().orElseThrow());
    }

    private int stopped(KvException why, String state) {
        printError(
                ErrorMessages.reasonName(why.reason()),
                Outcome.UNKNOWN,
                ErrorMessages.cause(why) + "; " + state);
        return ExitCode.OUTCOME_UNKNOWN;
    }
}
