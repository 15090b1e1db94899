package io.quorate.cli.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toSet;

import io.quorate.cli.backup.PrivateFiles.Content;
import io.quorate.cli.output.FileErrors;
import io.quorate.wire.BackupFrame;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The backups at a destination. Not thread-safe.
 *
 * <p>Each backup is three files, written in this order: NAME.manifest, NAME, and NAME.sha256. The
 * manifest comes first, so that even a failed upload shows which cluster it came from. The checksum
 * file is written only after NAME was read back and verified, so that an unverified upload does not
 * count as a backup.
 */
final class BackupStore implements AutoCloseable {

    /**
     * A backup, or the leftover files of an incomplete backup.
     *
     * @param time the backup's timestamp. The backup has every write that was acknowledged before
     *     this time, assuming that the machine that saved it had a correct clock
     * @param manifest empty if the manifest file cannot be read or is missing; release 0.4.0 wrote
     *     no manifests
     * @param isComplete whether both the data file and its checksum file exist
     */
    record Entry(
            String name,
            Instant time,
            long bytes,
            Optional<BackupManifest> manifest,
            boolean isComplete) {

        boolean isEncrypted() {
            return name.endsWith(ENCRYPTED);
        }

        String history() {
            return manifest.map(BackupManifest::history).orElse(BackupManifest.UNKNOWN);
        }

        /** The backup's sequence number, starting at 1; 0 if it has no manifest. */
        long sequence() {
            return manifest.map(BackupManifest::sequence).orElse(0L);
        }

        /**
         * The revision of the cluster's metadata group (group 1) in this backup; 0 if the backup
         * has no manifest.
         */
        long revision() {
            return manifest.map(BackupManifest::revision).orElse(0L);
        }
    }

    static final String PLAIN = ".qs";
    static final String ENCRYPTED = ".qs.age";
    private static final String CHECKSUM = ".sha256";
    private static final String MANIFEST = ".manifest";

    /** The suffix of a file that is still being written to a directory destination. */
    private static final String PART = ".part";

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    /**
     * Matches the name of every file that kvctl writes to a destination. kvctl never deletes any
     * other file.
     */
    private static final Pattern OWN =
            Pattern.compile(
                    "(quorate-(\\d{8}T\\d{6}\\.\\d{3}Z)\\.qs(\\.age)?)"
                            + "(\\.sha256|\\.manifest)?(\\.part)?");

    /**
     * Orders backups by sequence number. Revision and name break ties, because two concurrent saves
     * can get the same number.
     */
    private static final Comparator<Entry> OLDEST_FIRST =
            Comparator.comparingLong(Entry::sequence)
                    .thenComparingLong(Entry::revision)
                    .thenComparing(Entry::name);

    private final Destination destination;

    /** A cache of manifests, keyed by backup name. Caching is safe: manifests never change. */
    private final Map<String, BackupManifest> manifests = new HashMap<>();

    /** The errors from downloading manifests during the last listing, keyed by backup name. */
    private final Map<String, IOException> unreadable = new HashMap<>();

    /** The size of each file, as of the last listing. */
    private Map<String, Long> files = Map.of();

    BackupStore(Destination destination) {
        this.destination = destination;
    }

    Destination destination() {
        return destination;
    }

    /** The complete backups, oldest first. Backups without a manifest come before all others. */
    List<Entry> list() throws IOException {
        return listWithRemains().stream().filter(Entry::isComplete).toList();
    }

    /**
     * Like {@link #list}, but also returns the leftovers of failed uploads, and uploads in
     * progress.
     */
    List<Entry> listWithRemains() throws IOException {
        files = destination.list();
        unreadable.clear();
        Map<String, Instant> times = new HashMap<>();
        for (String file : files.keySet()) {
            Matcher own = OWN.matcher(file);
            if (own.matches())
                timeOf(own.group(2)).ifPresent(time -> times.put(own.group(1), time));
        }
        manifests.keySet().retainAll(times.keySet());
        List<Entry> entries = new ArrayList<>();
        times.forEach((name, time) -> {
            boolean isComplete = files.containsKey(name) && files.containsKey(name + CHECKSUM);
            long bytes = files.getOrDefault(name, 0L);
            entries.add(new Entry(name, time, bytes, manifestOf(name), isComplete));
        });
        entries.sort(OLDEST_FIRST);
        return entries;
    }

    private static Optional<Instant> timeOf(String text) {
        try {
            return Optional.of(TIME.parse(text, Instant::from));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    private Optional<BackupManifest> manifestOf(String name) {
        if (!files.containsKey(name + MANIFEST)) return Optional.empty();
        try {
            if (!manifests.containsKey(name))
                BackupManifest.decode(lines(name + MANIFEST, BackupManifest.BYTES_MAX))
                        .ifPresent(manifest -> manifests.put(name, manifest));
            return Optional.ofNullable(manifests.get(name));
        } catch (IOException failed) {
            // Carry on, so that an unreadable manifest (another user's file, for example) does not
            // stop kvctl from saving a new backup. The backup that this manifest describes is
            // listed with an unknown origin, and kvctl refuses to delete it.
            unreadable.put(name, failed);
            return Optional.empty();
        }
    }

    /**
     * Downloads a text file and returns its non-blank lines. Accepts UTF-16 and a byte order mark,
     * as Windows tools write them. Returns no lines if the last listing shows the file as larger
     * than {@code bytesMax}.
     */
    private List<String> lines(String name, int bytesMax) throws IOException {
        if (files.getOrDefault(name, 0L) > bytesMax) return List.of();
        var content = new ByteArrayOutputStream();
        destination.download(name, content);
        String raw = content.toString(ISO_8859_1);
        boolean isUtf16 = raw.startsWith("\u00ff\u00fe") || raw.startsWith("\u00fe\u00ff");
        String text = content.toString(isUtf16 ? UTF_16 : UTF_8).replace("\ufeff", "");
        return text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
    }

    /**
     * Uploads a backup and reads it back.
     *
     * @param suffix {@link #PLAIN} or {@link #ENCRYPTED}
     */
    Entry add(
            Instant time,
            String suffix,
            BackupManifest manifest,
            ScratchFile content,
            Path tempDirectory)
            throws IOException {
        Instant free = time.truncatedTo(ChronoUnit.MILLIS);
        Set<Instant> taken = listWithRemains().stream().map(Entry::time).collect(toSet());
        while (taken.contains(free)) free = free.minusMillis(1);
        String name = "quorate-" + TIME.format(free) + suffix;
        String hash = hash(content.in()::transferTo, OutputStream.nullOutputStream());
        upload(name + MANIFEST, manifest.encode(), tempDirectory);
        try {
            destination.upload(name, content);
            if (!download(name, OutputStream.nullOutputStream()).equals(hash))
                throw new IOException(name + " in " + destination + " differs from what was sent");
        } catch (IOException failed) {
            try {
                destination.delete(name);
                destination.delete(name + MANIFEST);
            } catch (IOException again) {
                failed.addSuppressed(again);
            }
            throw failed;
        }
        upload(name + CHECKSUM, ChecksumFile.encode(name, hash), tempDirectory);
        var added = new Entry(name, free, content.size(), Optional.of(manifest), true);
        if (!list().contains(added))
            throw new IOException(destination + " does not list " + name + " with its manifest");
        return added;
    }

    private void upload(String name, String text, Path tempDirectory) throws IOException {
        try (var file = new ScratchFile(tempDirectory)) {
            file.out().write(text.getBytes(UTF_8));
            destination.upload(name, file);
        }
    }

    /**
     * Downloads a backup. Throws a {@link BackupError} unless the downloaded bytes match the
     * backup's checksum file.
     */
    void read(Entry backup, OutputStream out) throws IOException {
        String name = backup.name();
        Optional<String> saved =
                ChecksumFile.hashOf(name, lines(name + CHECKSUM, ChecksumFile.BYTES_MAX));
        if (saved.isEmpty())
            throw new BackupError(
                    "NOT_SOUND",
                    ("%s has no SHA-256 of the backup, which may itself be sound. Write that file"
                                    + " again with 'sha256sum %s', or choose another backup with"
                                    + " --name")
                            .formatted(name + CHECKSUM, name));
        if (!download(name, out).equals(saved.get()))
            throw new BackupError(
                    "NOT_SOUND",
                    name + " is damaged: its checksum differs. Choose another with --name");
    }

    private String download(String name, OutputStream out) throws IOException {
        return hash(to -> destination.download(name, to), out);
    }

    /** Copies the content to {@code out}, and returns its SHA-256. */
    private static String hash(Content content, OutputStream out) throws IOException {
        var hashing = new DigestOutputStream(out, BackupFrame.sha256());
        content.writeTo(hashing);
        return HexFormat.of().formatHex(hashing.getMessageDigest().digest());
    }

    /**
     * Deletes the given backups, complete or not, and returns the names of those that were
     * complete. The entries must come from the latest listing ({@link #list} or {@link
     * #listWithRemains}).
     *
     * <p>Each backup's checksum file is deleted first, so that a partly deleted backup does not
     * count as complete. The manifest is deleted last.
     */
    List<String> delete(List<Entry> entries) throws IOException {
        for (Entry entry : entries) requireReadableManifest(entry);
        for (Entry entry : entries) {
            for (String suffix : List.of(CHECKSUM, "", MANIFEST)) {
                String name = entry.name() + suffix;
                if (files.containsKey(name + PART)) destination.delete(name + PART);
                if (files.containsKey(name)) destination.delete(name);
            }
        }
        return entries.stream().filter(Entry::isComplete).map(Entry::name).toList();
    }

    /**
     * Refuses to delete a backup whose manifest could not be downloaded. Without the manifest,
     * kvctl cannot tell which cluster the backup comes from, and so might delete a running
     * cluster's newest backup.
     */
    private void requireReadableManifest(Entry entry) throws IOException {
        IOException failed = unreadable.get(entry.name());
        if (failed == null) return;
        throw new IOException(
                ("%s cannot be read, so its backup may be of any history (%s); nothing was deleted."
                                + " Try again, or delete that manifest first")
                        .formatted(entry.name() + MANIFEST, FileErrors.message(failed)),
                failed);
    }

    @Override
    public void close() {
        destination.close();
    }
}
