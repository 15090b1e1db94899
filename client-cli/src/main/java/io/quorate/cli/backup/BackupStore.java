package io.quorate.cli.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.cli.backup.PrivateFiles.Content;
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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The backups at a destination. Each is two files: NAME, and NAME.sha256 in the format of {@code
 * sha256sum}. The second is written only after the first was read back. So an upload that was never
 * checked does not count, even if it could not be deleted.
 */
record BackupStore(Destination destination) implements AutoCloseable {

    /** A backup. It has every write that was acknowledged before {@code time}. */
    record Entry(String name, Instant time, long bytes) {

        boolean isEncrypted() {
            return name.endsWith(ENCRYPTED);
        }
    }

    static final String PLAIN = ".qs";
    static final String ENCRYPTED = ".qs.age";
    private static final String CHECKSUM = ".sha256";

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    /** The names of all files that kvctl writes. It never deletes another. */
    private static final Pattern OWN =
            Pattern.compile(
                    "quorate-(\\d{8}T\\d{6}\\.\\d{3}Z)\\.qs(\\.age)?(\\.sha256)?(\\.part)?");

    private static Optional<Instant> timeOf(String name) {
        Matcher own = OWN.matcher(name);
        if (!own.matches()) return Optional.empty();
        try {
            return Optional.of(TIME.parse(own.group(1), Instant::from));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    /** The backups, oldest first. */
    List<Entry> list() throws IOException {
        return backupsAmong(destination.list());
    }

    private static List<Entry> backupsAmong(Map<String, Long> files) {
        List<Entry> backups = new ArrayList<>();
        files.forEach(
                (name, bytes) -> {
                    if (!name.endsWith(PLAIN) && !name.endsWith(ENCRYPTED)) return;
                    if (!files.containsKey(name + CHECKSUM)) return;
                    timeOf(name).ifPresent(time -> backups.add(new Entry(name, time, bytes)));
                });
        backups.sort(Comparator.comparing(Entry::name));
        return backups;
    }

    /**
     * Uploads a backup and reads it back.
     *
     * @param suffix {@link #PLAIN} or {@link #ENCRYPTED}
     */
    Entry add(Instant time, String suffix, ScratchFile content, Path tempDirectory)
            throws IOException {
        String name = "quorate-" + TIME.format(time) + suffix;
        String checksum = checksum(name, content.in()::transferTo, OutputStream.nullOutputStream());
        destination.upload(name, content);
        try {
            if (!download(name, OutputStream.nullOutputStream()).equals(checksum))
                throw new IOException(name + " in " + destination + " differs from what was sent");
        } catch (IOException failed) {
            try {
                destination.delete(name);
            } catch (IOException again) {
                failed.addSuppressed(again);
            }
            throw failed;
        }
        try (var line = new ScratchFile(tempDirectory)) {
            line.out().write(checksum.getBytes(US_ASCII));
            destination.upload(name + CHECKSUM, line);
        }
        var added = new Entry(name, timeOf(name).orElseThrow(), content.size());
        if (!list().contains(added)) throw new IOException(destination + " does not list " + name);
        return added;
    }

    /** Downloads a backup. Throws a {@link Refusal} if it is not what was uploaded. */
    void read(Entry backup, OutputStream out) throws IOException {
        var saved = new ByteArrayOutputStream();
        destination.download(backup.name() + CHECKSUM, saved);
        if (!download(backup.name(), out).equals(saved.toString(US_ASCII)))
            throw new Refusal(
                    "NOT_SOUND",
                    backup.name()
                            + " is damaged: its checksum differs. Choose another with --name");
    }

    private String download(String name, OutputStream out) throws IOException {
        return checksum(name, to -> destination.download(name, to), out);
    }

    /** Copies the content to {@code out}, and returns its line for {@code sha256sum}. */
    private static String checksum(String name, Content content, OutputStream out)
            throws IOException {
        var hashing = new DigestOutputStream(out, BackupFrame.sha256());
        content.writeTo(hashing);
        return HexFormat.of().formatHex(hashing.getMessageDigest().digest()) + "  " + name + "\n";
    }

    /**
     * Keeps {@code count} backups up to {@code newest}, and deletes all that is older, including
     * the remains of failed uploads. A backup with a later time stays and is not counted: a wrong
     * clock must not push out good ones. Returns the names of the deleted backups.
     */
    List<String> keep(int count, Entry newest) throws IOException {
        Map<String, Long> files = destination.list();
        List<Entry> backups = backupsAmong(files);
        int oldestKept = backups.indexOf(newest) + 1 - count;
        if (oldestKept < 0) return List.of();
        Instant limit = backups.get(oldestKept).time();
        // In descending order a checksum goes before its backup, which then no longer counts.
        for (String name : new TreeSet<>(files.keySet()).descendingSet()) {
            if (timeOf(name).filter(limit::isAfter).isPresent()) destination.delete(name);
        }
        return backups.stream().filter(old -> limit.isAfter(old.time())).map(Entry::name).toList();
    }

    @Override
    public void close() {
        destination.close();
    }
}
