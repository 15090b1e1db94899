package io.quorate.cli.backup;

import io.quorate.cli.backup.Backup.OnFlaw;
import io.quorate.cli.backup.BackupStore.Entry;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.output.Text;
import io.quorate.client.Groups;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Lineage;
import io.quorate.client.core.Reason;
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
import java.util.SortedMap;
import java.util.TreeMap;

@Command(
        name = "save",
        description = "Saves a backup of the cluster to DEST, and checks it there.",
        footer = {
            "",
            "Unlike 'kvctl snapshot save', it refuses a backup that may lack acknowledged writes.",
            "Older backups are deleted only after the new one was read back from DEST, and only",
            "those of this cluster's own history. Others stay, with a warning: those of another",
            "cluster, from before a wipe or a restore, and the last before a promotion.",
            "",
            "--timeout limits each request to the cluster, not the whole command."
        })
final class BackupSaveCommand extends Subcommand {

    private static final Duration INTERVAL_MIN = Duration.ofSeconds(1);

    @Mixin private DestinationParameter destination;

    @Option(
            names = "--keep",
            paramLabel = "N",
            description =
                    "Keep only the newest N of this cluster's backups at DEST. Default: keep all.")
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
                    "Keep running, and save whenever this cluster's newest backup at DEST is this"
                            + " old. Failed attempts are repeated.")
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
        store.destination().create();
        save(client, store);
        return ExitCode.DONE;
    }

    /**
     * Saves backups on a schedule. Each backup uses a new client, because certificates and keys may
     * be rotated while this process runs.
     */
    private int repeat(BackupStore store, Optional<Address> listen) throws IOException {
        try (var metrics = new BackupMetrics(interval.orElseThrow(), listen)) {
            new BackupSchedule(this, interval.orElseThrow(), metrics)
                    .run(
                            () -> withNewClient(client -> survey(client, store)),
                            () -> withNewClient(client -> save(client, store)));
        }
        return ExitCode.DONE;
    }

    private static Retention survey(KvClient client, BackupStore store) throws IOException {
        store.destination().create();
        List<Entry> entries = store.listWithRemains();
        return new Retention(lineage(client), entries);
    }

    private static Lineage lineage(KvClient client) {
        try {
            return client.lineage();
        } catch (KvException failed) {
            if (failed.reason() != Reason.UNSUPPORTED) throw failed;
            return new Lineage(client.keyspaces().list().header(), List.of());
        }
    }

    private Entry save(KvClient client, BackupStore store) throws IOException {
        Instant time = Instant.now();
        // List the destination first, so that a wrong destination fails before the cluster does the
        // work of a snapshot.
        List<Entry> earlier = store.listWithRemains();
        long revision;
        Lineage cluster;
        Entry saved;
        try (var plain = new ScratchFile(tempDirectory())) {
            List<Lineage.History> before = historiesIfKnown(client);
            SortedMap<Integer, Long> revisions = take(client, plain);
            revision = revisions.get(Groups.FIRST);
            cluster = lineage(client);
            requireInCurrentHistory(revision, before, cluster);
            saved =
                    upload(
                            store,
                            time,
                            new Retention(cluster, earlier).nextManifest(revisions),
                            plain);
        }
        Retention retention;
        List<String> deleted;
        try {
            retention = new Retention(cluster, store.listWithRemains());
            deleted =
                    keep.isEmpty() ? List.of() : store.delete(retention.expired(keep.get(), saved));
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
        warnOfForeign(retention, store.destination());
        return saved;
    }

    /**
     * Fetches the timelines of the cluster's data. Each restore or failover begins a new timeline.
     * Returns an empty list if the request fails, because the snapshot request that follows will
     * then fail too, with a more precise error.
     */
    private static List<Lineage.History> historiesIfKnown(KvClient client) {
        try {
            return lineage(client).histories();
        } catch (KvException _) {
            return List.of();
        }
    }

    /**
     * Throws if a restore or failover happened during the backup. Either event begins a new
     * timeline of the cluster's data (a {@code History}).
     *
     * <p>A backup normally belongs to the current timeline only if its revision is above the
     * timeline's starting revision. But the loss of a consensus group begins a timeline without
     * raising the revision, so a valid backup can fail that test. A backup therefore also passes if
     * no timeline was added while it ran.
     *
     * @param before the cluster's list of timelines, read before the backup began
     */
    private static void requireInCurrentHistory(
            long revision, List<Lineage.History> before, Lineage cluster) throws BackupError {
        List<Lineage.History> all = cluster.histories();
        boolean isEarlier =
                all.size() > 1 && revision <= all.getLast().baseRevision() && !all.equals(before);
        if (isEarlier || revision > cluster.header().revision())
            throw new BackupError(
                    "OTHER_EPOCH",
                    "the cluster began a new history during the backup; nothing was saved");
    }

    private void warnOfForeign(Retention retention, Destination place) {
        int count = retention.foreign().size();
        if (!retention.hasId()) {
            if (keep.isPresent())
                printWarning(
                        "no backup was deleted, because the cluster's history has no id yet. It"
                                + " gets one when all members run 0.5.0 or later and are"
                                + " connected");
        } else if (count > 0) {
            String text =
                    "%s keeps %s of other histories, whose data this cluster may lack"
                            .formatted(place, count == 1 ? "1 backup" : count + " backups");
            String histories = String.join(",", retention.foreignHistories());
            String command = "kvctl backup delete " + place + " --history " + histories;
            printWarning(
                    histories.isEmpty()
                            ? text
                            : text + ". If nobody needs them, run '" + command + "'");
        }
    }

    /** Writes a backup and checks every byte. Returns the revision of each group. */
    private SortedMap<Integer, Long> take(KvClient client, ScratchFile file) throws IOException {
        var backup = new Backup(client, globals().endpoints(), OnFlaw.REFUSE, OnFlaw.REFUSE);
        try {
            backup.writeTo(file.out());
        } catch (Backup.NotUpToDate _) {
            String why = String.join("; ", backup.doubts());
            throw new BackupError(
                    "NOT_UP_TO_DATE",
                    "acknowledged writes may be missing (" + why + "); nothing was saved");
        } catch (Backup.NotWhole _) {
            throw new BackupError("TORN", backup.whyTorn().orElseThrow() + "; nothing was saved");
        }
        String warning = "the backup has only parts of some transactions: ";
        backup.whyTorn().ifPresent(why -> printNote(warning + why + "."));
        SortedMap<Integer, Long> revisions = new TreeMap<>();
        BackupFile.check(file.in())
                .forEach((group, snapshot) -> revisions.put(group, snapshot.revision()));
        return revisions;
    }

    private Entry upload(
            BackupStore store, Instant time, BackupManifest manifest, ScratchFile plain)
            throws IOException {
        if (recipients.isEmpty())
            return store.add(time, BackupStore.PLAIN, manifest, plain, tempDirectory());
        try (var encrypted = new ScratchFile(tempDirectory())) {
            Age.encrypt(recipients, plain.in(), encrypted.out());
            return store.add(time, BackupStore.ENCRYPTED, manifest, encrypted, tempDirectory());
        }
    }
}
