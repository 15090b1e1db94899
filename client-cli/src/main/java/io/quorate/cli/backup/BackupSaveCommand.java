package io.quorate.cli.backup;

import io.quorate.cli.backup.Backup.OnFlaw;
import io.quorate.cli.backup.BackupStore.Entry;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.output.Text;
import io.quorate.client.Groups;
import io.quorate.client.KvClient;
import io.quorate.wire.Address;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

@Command(
        name = "save",
        description = "Saves a backup of the cluster to DEST, and checks it there.",
        footer = {
            "",
            "Unlike 'kvctl snapshot save', it refuses a backup that may lack acknowledged writes.",
            "Older backups are deleted only after the new one was read back from DEST. Give each",
            "cluster a DEST of its own.",
            "",
            "--timeout limits each request to the cluster, not the whole command."
        })
final class BackupSaveCommand extends Subcommand {

    private static final Duration INTERVAL_MIN = Duration.ofSeconds(1);

    @Mixin private DestinationParameter destination;

    @Option(
            names = "--keep",
            paramLabel = "N",
            description = "Delete all backups at DEST but the newest N. Default: keep all.")
    private Optional<Integer> keep = Optional.empty();

    @Option(
            names = "--encrypt-to",
            paramLabel = "RECIPIENT",
            description = "Encrypt with the program 'age' to this public key. May be repeated.")
    private List<String> recipients = new ArrayList<>();

    @Option(
            names = "--temp-dir",
            paramLabel = "DIR",
            description =
                    "Where the backup is made. It needs room for one, or two with --encrypt-to."
                            + " Default: TMPDIR, or /tmp.")
    private Optional<Path> tempDirectory = Optional.empty();

    @Option(
            names = "--every",
            paramLabel = "DURATION",
            description =
                    "Keep running, and save whenever the newest backup at DEST is this old. Failed"
                            + " attempts are repeated.")
    private Optional<Duration> interval = Optional.empty();

    @Option(
            names = "--metrics-listen",
            paramLabel = "HOST:PORT",
            description = "With --every: serve Prometheus metrics at /metrics.")
    private Optional<String> metricsListen = Optional.empty();

    @Override
    protected int run(KvClient client) throws IOException {
        if (keep.isPresent() && keep.get() < 1)
            throw usageError("--keep must be at least 1, not " + keep.get());
        if (interval.isEmpty()) rejectOptions("without --every", "--metrics-listen");
        else if (interval.get().compareTo(INTERVAL_MIN) < 0)
            throw usageError("--every must be at least 1s");
        Optional<Address> listen = orUsageError(() -> metricsListen.map(Address::parse));
        try {
            if (!recipients.isEmpty()) Age.check(recipients);
        } catch (IllegalArgumentException wrong) {
            throw usageError(wrong.getMessage());
        }
        new ScratchFile(tempDirectory()).close();
        return destination.run(
                this, store -> interval.isEmpty() ? once(client, store) : repeat(store, listen));
    }

    private Path tempDirectory() {
        return tempDirectory.orElseGet(streams()::temporaryDirectory);
    }

    private int once(KvClient client, BackupStore store) throws IOException {
        // A wrong destination should not cost the cluster a snapshot.
        store.destination().create();
        var _ = store.list();
        save(client, store);
        return ExitCode.DONE;
    }

    /** Each backup has a new client: certificates and keys change during a long run. */
    private int repeat(BackupStore store, Optional<Address> listen) throws IOException {
        try (var metrics = new BackupMetrics(interval.orElseThrow(), listen)) {
            var schedule = new BackupSchedule(this, store, interval.orElseThrow(), metrics);
            schedule.run(() -> withNewClient(client -> save(client, store)));
        }
        return ExitCode.DONE;
    }

    private void save(KvClient client, BackupStore store) throws IOException {
        Instant time = Instant.now();
        long revision;
        Entry saved;
        try (var plain = new ScratchFile(tempDirectory())) {
            revision = take(client, plain);
            saved = upload(store, time, plain);
        }
        List<String> deleted;
        try {
            deleted = keep.isPresent() ? store.keep(keep.get(), saved) : List.of();
        } catch (IOException failed) {
            String result = saved.name() + " is saved, but older backups remain: ";
            throw new IOException(result + FileErrors.message(failed), failed);
        }
        var text = new StringBuilder("saved " + saved.name());
        text.append(", revision " + revision + ", " + Text.size(saved.bytes()));
        deleted.forEach(name -> text.append("\ndeleted " + name));
        print(
                text.toString(),
                json ->
                        BackupListCommand.fields(json, saved)
                                .field("revision", revision)
                                .field("deleted", deleted));
        streams().flush();
    }

    /** Writes a backup and checks every byte. Returns the revision of group 1. */
    private long take(KvClient client, ScratchFile file) throws IOException {
        var backup = new Backup(client, globals().endpoints(), OnFlaw.REFUSE, OnFlaw.REFUSE);
        try {
            backup.writeTo(file.out());
        } catch (Backup.NotUpToDate _) {
            String why = String.join("; ", backup.doubts());
            throw new Refusal(
                    "NOT_UP_TO_DATE",
                    "acknowledged writes may be missing (" + why + "); nothing was saved");
        } catch (Backup.NotWhole _) {
            throw new Refusal("TORN", backup.whyTorn().orElseThrow() + "; nothing was saved");
        }
        String warning = "the backup has only parts of some transactions: ";
        backup.whyTorn().ifPresent(why -> printNote(warning + why + "."));
        return BackupFile.check(file.in()).get(Groups.FIRST).revision();
    }

    private Entry upload(BackupStore store, Instant time, ScratchFile plain) throws IOException {
        if (recipients.isEmpty()) return store.add(time, BackupStore.PLAIN, plain, tempDirectory());
        try (var encrypted = new ScratchFile(tempDirectory())) {
            Age.encrypt(recipients, plain.in(), encrypted.out());
            return store.add(time, BackupStore.ENCRYPTED, encrypted, tempDirectory());
        }
    }
}
