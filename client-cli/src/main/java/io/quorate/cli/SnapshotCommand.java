package io.quorate.cli;

import io.quorate.cli.SavedSnapshot.SavedFile;
import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.MemberSnapshots;
import io.quorate.client.MemberStatus;
import io.quorate.client.TakenSnapshot;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

@Command(
        name = "snapshot",
        description = "Saves a backup of the cluster to a file, or checks such a file.",
        footer = {
            "",
            "save    asks the leader for a snapshot and writes it to FILE, which must not exist.",
            "        The snapshot is the state of one moment, with its history. Writes go on",
            "        meanwhile. If no majority is up, kvctl saves what the first endpoint that",
            "        answers has, and warns that acknowledged writes may be missing. Only you can",
            "        read FILE.",
            "status  checks every byte of FILE and prints which revision it holds.",
            "",
            "With '-' as FILE, save writes the backup to standard output and its report to",
            "standard error, and status reads standard input. Keep the output only after exit",
            "code 0.",
            "",
            "To restore a backup, start each member of a new cluster with 'kvd --restore-from",
            "FILE' and an empty data directory.",
            "",
            "--timeout limits each request, not the whole command.",
            "",
            "Examples:",
            "  kvctl snapshot save backup.qs",
            "  kvctl snapshot save - | gzip > backup.qs.gz",
            "  kvctl snapshot status backup.qs -o json"
        })
final class SnapshotCommand extends Subcommand {

    private static final int READS_AT_ONCE = 4;

    /** A backup holds the whole store. */
    private static final Set<PosixFilePermission> MINE =
            PosixFilePermissions.fromString("rw-------");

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

    @Override
    public Set<SharedOption> uses() {
        return action == Action.status
                ? EnumSet.of(SharedOption.OUTPUT)
                : SharedOption.ofRequests();
    }

    @Override
    int run(KvClient client, Streams streams) throws IOException {
        if (wantsUpToDate && action == Action.status) throw usage("only 'save' takes --up-to-date");
        return switch (action) {
            case save -> isStream() ? stream(client, streams) : save(client, streams);
            case status -> status(streams);
        };
    }

    /** A snapshot that a member holds for kvctl. */
    private record Taken(MemberSnapshots member, TakenSnapshot snapshot, boolean isUpToDate) {

        byte[] manifest() {
            return snapshot.manifest().toArray();
        }

        /** By this name the member knows the snapshot. */
        Bytes name() {
            return Bytes.wrap(SavedSnapshot.sha256().digest(manifest()));
        }

        /** If this fails, the member deletes the snapshot a minute later. */
        void release() {
            try {
                await(member.release(name()));
            } catch (KvException deletedLater) {
                return;
            }
        }
    }

    private boolean isStream() {
        return file.toString().equals("-");
    }

    private int stream(KvClient client, Streams streams) throws IOException {
        if (streams.outIsTerminal())
            throw usage("a backup is not text: send it to a file or a pipe");
        return save(client, Optional.empty(), streams);
    }

    private int save(KvClient client, Streams streams) throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            return refuse("FILE_EXISTS", "the file " + file + " exists already", streams);
        }
        Path draft = Draft.of(file);
        try {
            Files.createFile(draft, PosixFilePermissions.asFileAttribute(MINE));
        } catch (IOException nowhere) {
            throw new IOException(
                    file
                            + " cannot be created: "
                            + FileProblem.why(nowhere)
                            + "; nothing was saved",
                    nowhere);
        }
        try {
            return save(client, Optional.of(draft), streams);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /** Without a draft, the backup goes to standard output. */
    private int save(KvClient client, Optional<Path> draft, Streams streams) throws IOException {
        Taken taken = take(client);
        try {
            return save(taken, draft, streams);
        } finally {
            taken.release();
        }
    }

    private int save(Taken taken, Optional<Path> draft, Streams streams) throws IOException {
        if (!taken.isUpToDate() && wantsUpToDate) {
            return refuse("NOT_UP_TO_DATE", NOT_UP_TO_DATE + "; nothing was saved", streams);
        }
        SavedSnapshot snapshot = SavedSnapshot.of(taken.manifest());
        try {
            if (draft.isPresent()) writeFile(taken, snapshot, draft.get());
            else write(taken, snapshot, streams.out());
        } catch (FileAlreadyExistsException another) {
            return refuse(
                    "FILE_EXISTS",
                    "another process has created the file " + file + " meanwhile",
                    streams);
        } catch (IOException failed) {
            String result = isStream() ? "; the output is no backup" : "; nothing was saved";
            throw new IOException(FileProblem.words(failed) + result, failed);
        }
        String report = report(snapshot, "saved", Optional.of(taken.isUpToDate()));
        if (isStream()) streams.err().println(report);
        else streams.line(report);
        if (!taken.isUpToDate()) streams.err().println("kvctl snapshot: " + NOT_UP_TO_DATE + ".");
        return ExitCode.DONE;
    }

    private void writeFile(Taken taken, SavedSnapshot snapshot, Path draft) throws IOException {
        try (var channel = FileChannel.open(draft, StandardOpenOption.WRITE)) {
            write(taken, snapshot, Channels.newOutputStream(channel));
            channel.force(true);
        }
        Files.move(draft, file);
    }

    private static void write(Taken taken, SavedSnapshot snapshot, OutputStream out)
            throws IOException {
        SavedSnapshot.writeHead(out, taken.manifest());
        for (int i = 0; i < snapshot.files().size(); i++) {
            copy(taken, i, snapshot.files().get(i), out);
        }
        out.flush();
    }

    /**
     * Takes a snapshot at the leader or, if the leader is unknown or does not answer, at the member
     * that was asked.
     */
    private Taken take(KvClient client) {
        MemberStatus asked = status(client);
        OptionalLong acknowledged =
                asked.leader().isEmpty() ? OptionalLong.empty() : acknowledged(client);
        Optional<String> leader =
                asked.members().stream()
                        .filter(member -> member.id().equals(asked.leader()))
                        .map(MemberStatus.Peer::clientAddress)
                        .filter(known -> !known.isEmpty() && acknowledged.isPresent())
                        .findFirst();
        MemberSnapshots member = client.snapshotsOf(leader.orElse(asked.address()));
        TakenSnapshot taken = await(member.take());
        boolean isUpToDate =
                acknowledged.isPresent() && taken.header().revision() >= acknowledged.getAsLong();
        return new Taken(member, taken, isUpToDate);
    }

    /** The status of the first endpoint that answers. */
    private MemberStatus status(KvClient client) {
        for (String address : globals().endpoints()) {
            try {
                return await(client.statusAsync(address));
            } catch (KvException down) {
                if (address.equals(globals().endpoints().getLast())) throw down;
            }
        }
        throw new IllegalStateException("there is no endpoint");
    }

    /** A revision that includes all acknowledged writes; empty if no majority confirms one. */
    private static OptionalLong acknowledged(KvClient client) {
        try {
            return OptionalLong.of(Health.confirmedRevision(client));
        } catch (KvException unconfirmed) {
            return OptionalLong.empty();
        }
    }

    private static void copy(Taken taken, int index, SavedFile from, OutputStream to)
            throws IOException {
        Bytes name = taken.name();
        MessageDigest digest = SavedSnapshot.sha256();
        var reads = new ArrayDeque<CompletableFuture<Bytes>>();
        long asked = 0;
        long written = 0;
        while (written < from.bytes()) {
            while (reads.size() < READS_AT_ONCE && asked < from.bytes()) {
                long left = from.bytes() - asked;
                int length = (int) Math.min(left, MemberSnapshots.READ_BYTES_MAX);
                reads.add(taken.member().read(name, index, asked, length));
                asked += length;
            }
            byte[] content = await(reads.poll()).toArray();
            digest.update(content);
            to.write(content);
            written += content.length;
        }
        if (!Arrays.equals(digest.digest(), from.hash())) {
            throw new SavedSnapshot.NotSound(
                    "the file "
                            + from.name()
                            + " arrived damaged from the member, so try again later");
        }
    }

    private static <T> T await(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof KvException why) throw why;
            throw failed;
        }
    }

    private int status(Streams streams) throws IOException {
        if (!isStream()) FileProblem.checkIsNoDirectory(file);
        try (InputStream in = isStream() ? streams.in() : Files.newInputStream(file)) {
            SavedSnapshot checked = SavedSnapshot.check(new BufferedInputStream(in, 1 << 20));
            streams.line(report(checked, "sound", Optional.empty()));
            return ExitCode.DONE;
        } catch (SavedSnapshot.NotSound why) {
            return refuse("NOT_SOUND", file + ": " + why.getMessage(), streams);
        } catch (NoSuchFileException gone) {
            return refuse("NO_FILE", "there is no file " + file, streams);
        }
    }

    private int refuse(String reason, String why, Streams streams) {
        complain(reason, why, streams);
        return ExitCode.NOT_FOUND_OR_REFUSED;
    }

    private String report(SavedSnapshot snapshot, String word, Optional<Boolean> isUpToDate) {
        if (wantsJson()) {
            var json =
                    new Json()
                            .object()
                            .field("file", file.toString())
                            .field("revision", snapshot.revision())
                            .field("term", snapshot.term())
                            .field("index", snapshot.index())
                            .field("bytes", snapshot.bytes())
                            .field("files", (long) snapshot.files().size());
            isUpToDate.ifPresent(isIt -> json.field("up_to_date", isIt));
            return json.end().toString();
        }
        return word
                + ", revision "
                + snapshot.revision()
                + ", entry "
                + snapshot.index()
                + " of term "
                + snapshot.term()
                + ", "
                + snapshot.bytes()
                + " bytes in "
                + snapshot.files().size()
                + " files";
    }
}
