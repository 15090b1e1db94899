package io.quorate.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.base.DistributionPrograms;
import io.quorate.cli.base.KvctlCommand;
import io.quorate.cli.output.FileErrors;
import io.quorate.wire.Address;
import io.quorate.wire.BackupFrame;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * The result of {@code kvd check-backup}, which restores a backup into a temporary directory. kvctl
 * leaves this check to kvd, because only kvd can read the store's files. The server's {@code
 * BackupChecker} documents the format of kvd's report.
 *
 * @param revision the backup's revision in the consensus group that stores the default keyspace
 * @param members the members of the cluster that was backed up; empty unless the backup has every
 *     member's address
 */
record TrialRestore(
        long revision,
        boolean hasUsers,
        Optional<String> standbyTimeout,
        List<Member> members,
        List<String> warnings) {

    /**
     * A member of the cluster that was backed up, or of the cluster to be restored. The zone and
     * site are empty strings if the member has none.
     */
    record Member(String id, Address peer, boolean isLearner, String zone, String site) {}

    private static final int KVD_USAGE = 2;

    /**
     * Runs {@code kvd check-backup} on a backup, and returns the result.
     *
     * @param name what to call the backup in messages to the user
     * @param flags the kvd flags that will be used for the real restore
     * @throws BackupError if kvd refuses the backup, or cannot complete the check
     */
    static TrialRestore run(
            KvctlCommand command, String name, Path backup, Path scratch, List<String> flags)
            throws IOException {
        Path kvd = DistributionPrograms.path("kvd");
        if (!Files.isExecutable(kvd)) throw withoutKvd(name, backup, kvd);
        String path = backup.toAbsolutePath().toString();
        var argv = new ArrayList<>(List.of(kvd.toString(), "check-backup", path));
        argv.add(scratch.toAbsolutePath().toString());
        argv.addAll(flags);
        Process process = new ProcessBuilder(argv).redirectErrorStream(true).start();
        List<String> lines = awaitOutput(process);
        int code = process.onExit().join().exitValue();
        if (code == 0 && !values(lines, "revision").isEmpty()) return parse(lines);

        List<String> refused = values(lines, "refused");
        if (!refused.isEmpty()) {
            String why = refused.getFirst().replace("the snapshot " + path + " ", name + " ");
            boolean isNamed = why.startsWith(name + " ");
            throw new BackupError(
                    "NOT_SOUND", isNamed ? why : name + " cannot be restored: " + why);
        }
        List<String> errors = values(lines, "kvd");
        if ((code == KVD_USAGE && !errors.isEmpty()) || !values(lines, "flags").isEmpty())
            throw command.usageError(String.join("; ", errors));
        String why =
                errors.isEmpty()
                        ? "kvd ended with exit code %s: %s"
                                .formatted(code, String.join(" ", lines.stream().limit(5).toList()))
                        : errors.getFirst();
        throw new BackupError(
                BackupError.NOT_CHECKED,
                ("%s could not be checked: %s. The check unpacks the backup in %s; --temp-dir"
                                + " names another place")
                        .formatted(name, why, scratch.toAbsolutePath().getParent()));
    }

    /**
     * Returns the error to report when kvd is not installed. First verifies the backup's hashes,
     * which is all that kvctl can do alone. If a hash is wrong, the error says that the backup is
     * corrupt. Otherwise the error says that kvd is missing.
     */
    private static BackupError withoutKvd(String name, Path backup, Path kvd) throws IOException {
        Path first = BackupFrame.firstFile(backup);
        try (var in = new BufferedInputStream(Files.newInputStream(first))) {
            BackupFile.check(backup, in);
        } catch (SavedSnapshot.CorruptException why) {
            return new BackupError("NOT_SOUND", name + ": " + why.getMessage());
        }
        return new BackupError(
                BackupError.NOT_CHECKED,
                ("%s has the right hashes, but only kvd can check it as a restore would, and %s is"
                                + " missing. Use the kvctl of a whole distribution. To restore"
                                + " without the check, use 'kvctl backup fetch' and 'kvd"
                                + " --restore-from'")
                        .formatted(name, kvd));
    }

    /**
     * Returns the process's output lines. Reads them on another thread, because an interrupt
     * (Ctrl-C) cannot abort a blocking read from a pipe.
     */
    private static List<String> awaitOutput(Process process) throws IOException {
        var output = new FutureTask<>(process.getInputStream()::readAllBytes);
        Thread.ofPlatform().daemon().start(output);
        try {
            return new String(output.get(), UTF_8).lines().toList();
        } catch (InterruptedException _) {
            process.destroyForcibly().onExit().join();
            throw new InterruptedIOException();
        } catch (ExecutionException failed) {
            process.destroyForcibly().onExit().join();
            throw new IOException("cannot read kvd's report: " + FileErrors.reason(failed), failed);
        }
    }

    private static List<String> values(List<String> lines, String name) {
        return lines.stream()
                .filter(line -> line.startsWith(name + ": "))
                .map(line -> line.substring(name.length() + 2))
                .toList();
    }

    private static TrialRestore parse(List<String> lines) {
        List<String[]> saved =
                values(lines, "member").stream().map(line -> line.split(",", -1)).toList();
        List<Member> members =
                saved.stream().allMatch(fields -> Address.isValid(fields[1]))
                        ? saved.stream().map(TrialRestore::member).toList()
                        : List.of();
        return new TrialRestore(
                Long.parseLong(values(lines, "revision").getFirst()),
                values(lines, "users").contains("on"),
                values(lines, "standby-timeout").stream().findFirst(),
                members,
                values(lines, "warning"));
    }

    private static Member member(String[] fields) {
        boolean isLearner = fields[2].equals("LEARNER");
        return new Member(fields[0], Address.parse(fields[1]), isLearner, fields[3], fields[4]);
    }
}
