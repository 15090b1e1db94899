package io.quorate.wire;

import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The container format of a backup file, specified in {@code docs/internals/state-transfer.md}. A
 * header is followed by one part for each group: a manifest, and the files that it lists. Version 1
 * has only the part of group 1. A backup can also be a directory. One file there has the header and
 * the manifests, and each group has a file with its content. This class does not interpret
 * manifests or files.
 */
public final class BackupFrame {

    /**
     * The latest backup format version. Its header lists the groups in the backup, except group 1.
     */
    public static final int VERSION_GROUPS = 2;

    /** The size of a {@link #sha256} hash. */
    public static final int HASH_BYTES = 32;

    /** The file of a backup directory that has the header and all manifests. */
    public static final String MANIFESTS_FILE = "manifests";

    static final byte[] MAGIC = "QUORATES".getBytes(StandardCharsets.US_ASCII);
    private static final int VERSION_ONE_GROUP = 1;

    /** The size of the random id that precedes the list of groups in the header. */
    private static final int NAME_BYTES = 16;

    /** The largest manifest or group list that a reader accepts. Real manifests are smaller. */
    private static final int HASHED_BYTES_MAX = 8 << 20;

    private BackupFrame() {}

    /** The file of a backup directory that has the files of one group's snapshot. */
    public static String contentFile(int group) {
        return "group-" + group;
    }

    /** Whether a path is a backup in the form of a directory. */
    public static boolean isDirectory(Path backup) {
        return Files.exists(backup.resolve(MANIFESTS_FILE));
    }

    /** The directory of a backup in that form. Its {@link #MANIFESTS_FILE} may stand for it. */
    private static Optional<Path> directoryOf(Path backup) {
        if (backup.endsWith(MANIFESTS_FILE)
                && Files.isRegularFile(backup)
                && Files.exists(backup.resolveSibling(contentFile(1))))
            return Optional.of(backup.toAbsolutePath().getParent());
        return Optional.of(backup).filter(BackupFrame::isDirectory);
    }

    /** The file with which a backup begins. */
    public static Path firstFile(Path backup) {
        return isDirectory(backup) ? backup.resolve(MANIFESTS_FILE) : backup;
    }

    /** A new SHA-256 digest, the hash that backups use throughout. */
    public static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException everyPlatformHasIt) {
            throw new IllegalStateException(everyPlatformHasIt);
        }
    }

    /**
     * Writes the header. If the backup has several groups, the header includes a random id, so that
     * no two such backups begin with the same bytes. Their first part, group 1's snapshot, may be
     * identical.
     */
    public static void writeHead(OutputStream out, Collection<Integer> otherGroups)
            throws IOException {
        out.write(MAGIC);
        new DataOutputStream(out)
                .writeInt(otherGroups.isEmpty() ? VERSION_ONE_GROUP : VERSION_GROUPS);
        if (otherGroups.isEmpty()) return;
        byte[] name = new byte[NAME_BYTES];
        new SecureRandom().nextBytes(name);
        ByteBuffer contents =
                ByteBuffer.allocate(NAME_BYTES + Integer.BYTES * otherGroups.size()).put(name);
        otherGroups.forEach(contents::putInt);
        writeWithHash(out, contents.array());
    }

    /** Writes bytes, such as a manifest, between their length and their hash. */
    public static void writeWithHash(OutputStream out, byte[] bytes) throws IOException {
        new DataOutputStream(out).writeInt(bytes.length);
        out.write(bytes);
        out.write(sha256().digest(bytes));
    }

    /** Writes an empty part, for a group whose keyspace was deleted during the backup. */
    public static void writeEnded(OutputStream out) throws IOException {
        writeWithHash(out, new byte[0]);
    }

    /** What to do with a file that begins with these bytes, if it is encrypted or compressed. */
    static Optional<String> whyUnreadable(byte[] head) {
        String text = new String(head, StandardCharsets.ISO_8859_1);
        if (text.startsWith("age-encr"))
            return Optional.of(
                    "it is encrypted: get a plain copy with 'kvctl backup fetch DEST FILE"
                            + " --identity KEY', or with 'age --decrypt'");
        if (text.startsWith("-----BEG"))
            return Optional.of("it is armored text, as of 'age --armor': decrypt it first");
        if (text.startsWith("\u001f\u008b"))
            return Optional.of("it is compressed: unpack it with 'gunzip'");
        return Optional.empty();
    }

    /** Creates the exceptions for an invalid backup file. kvd and kvctl word them differently. */
    public interface Errors {

        /** The exception for a corrupt file. The reason is a clause such as "it is cut short". */
        IOException corrupt(String why);

        IOException notABackup();

        IOException unknownVersion(int version);

        /** The error for an invalid length of a manifest or of the backup's list of groups. */
        IOException badLength(String what, int length);

        IOException extraBytes();
    }

    /** Reads a backup once, from its beginning to its end. */
    public static final class Reader implements Closeable {

        private final InputStream in;
        private final Optional<Path> directory;
        private final Errors errors;
        private final Optional<byte[]> groupList;
        private int manifestsRead;

        /** In a directory: the current group's file, once its content is read. */
        private Optional<InputStream> content = Optional.empty();

        /** {@code in} has the {@link #firstFile} of {@code backup}. The caller closes it. */
        public Reader(Path backup, InputStream in, Errors errors) throws IOException {
            this.in = in;
            this.directory = directoryOf(backup);
            this.errors = errors;
            byte[] magic = in.readNBytes(MAGIC.length);
            if (!Arrays.equals(magic, MAGIC))
                throw whyUnreadable(magic).map(errors::corrupt).orElseGet(errors::notABackup);
            int version = readInt();
            this.groupList =
                    switch (version) {
                        case VERSION_ONE_GROUP -> Optional.empty();
                        case VERSION_GROUPS -> Optional.of(readWithHash("list of groups"));
                        default -> throw errors.unknownVersion(version);
                    };
        }

        /** The numbers of all groups in the backup except group 1, in file order. */
        public List<Integer> otherGroups() {
            ByteBuffer list = ByteBuffer.wrap(groupList.orElse(new byte[0]));
            List<Integer> groups = new ArrayList<>();
            for (int at = NAME_BYTES; at + Integer.BYTES <= list.limit(); at += Integer.BYTES) {
                groups.add(list.getInt(at));
            }
            return groups;
        }

        /** The backup's unique id: the hash of its list of groups. Empty for version 1. */
        public Optional<byte[]> name() {
            return groupList.map(list -> sha256().digest(list));
        }

        /** Reads the next group's manifest, which is empty if the group was deleted meanwhile. */
        public byte[] readManifest() throws IOException {
            endContent();
            manifestsRead++;
            return readWithHash("manifest");
        }

        /** Checks that a backup directory has the files of these groups. */
        public void requireContent(Collection<Integer> groups) throws IOException {
            if (directory.isEmpty()) return;
            List<String> missing =
                    groups.stream()
                            .map(BackupFrame::contentFile)
                            .filter(name -> !Files.exists(directory.get().resolve(name)))
                            .toList();
            if (!missing.isEmpty()) throw errors.corrupt("it lacks " + String.join(", ", missing));
        }

        /** Reads exactly {@code length} bytes of this part's files. The caller verifies them. */
        public void readContent(byte[] into, int length) throws IOException {
            if (directory.isPresent() && content.isEmpty()) {
                requireContent(List.of(group()));
                content =
                        Optional.of(
                                Files.newInputStream(
                                        directory.get().resolve(contentFile(group()))));
            }
            if (content.orElse(in).readNBytes(into, 0, length) < length)
                throw errors.corrupt(
                        (content.isPresent() ? contentFile(group()) : "it") + " is cut short");
        }

        /** Passes over this part's files. A directory need not have them. */
        public void skipContent(long bytes) throws IOException {
            if (directory.isPresent()) return;
            byte[] chunk = new byte[1 << 20];
            for (long left = bytes; left > 0; left -= chunk.length)
                readContent(chunk, (int) Math.min(chunk.length, left));
        }

        /** The error for a file of this part whose hash is wrong. */
        public IOException damaged(String file) {
            String where = directory.isPresent() ? " in " + contentFile(group()) : "";
            return errors.corrupt("its file " + file + where + " is damaged");
        }

        private int group() {
            return manifestsRead == 1 ? 1 : otherGroups().get(manifestsRead - 2);
        }

        private void endContent() throws IOException {
            if (content.isPresent() && content.get().read() >= 0)
                throw errors.corrupt(contentFile(group()) + " is too long");
            close();
        }

        /** Checks that nothing follows the last part. */
        public void requireEnd() throws IOException {
            endContent();
            if (in.read() >= 0) throw errors.extraBytes();
        }

        @Override
        public void close() throws IOException {
            if (content.isPresent()) content.get().close();
            content = Optional.empty();
        }

        private int readInt() throws IOException {
            byte[] bytes = in.readNBytes(Integer.BYTES);
            if (bytes.length < Integer.BYTES) throw errors.corrupt("it is cut short");
            return ByteBuffer.wrap(bytes).getInt();
        }

        private byte[] readWithHash(String what) throws IOException {
            int length = readInt();
            if (length < 0 || length > HASHED_BYTES_MAX) throw errors.badLength(what, length);
            byte[] bytes = in.readNBytes(length);
            if (!Arrays.equals(sha256().digest(bytes), in.readNBytes(HASH_BYTES))) {
                throw errors.corrupt("its " + what + " is damaged");
            }
            return bytes;
        }
    }
}
