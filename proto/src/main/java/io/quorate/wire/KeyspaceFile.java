package io.quorate.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;

import io.quorate.v1.KeyValue;
import io.quorate.v1.Keyspace;
import io.quorate.v1.LoadRequest;
import io.quorate.v1.SavedLease;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * The file of one keyspace, specified in {@code docs/internals/state-transfer.md}: its keys at one
 * revision, and its leases. It has no users, roles or members.
 */
public final class KeyspaceFile {

    private static final byte[] MAGIC = "QUORATEK".getBytes(StandardCharsets.US_ASCII);
    private static final int VERSION = 1;

    private static final byte END = 0;
    private static final byte HEADER = 1;
    private static final byte KEYS = 2;
    private static final byte LEASES = 3;

    /** etcdctl accepts a snapshot only if whole blocks of this size precede its hash. */
    private static final int BLOCK_BYTES = 512;

    /** A writer ends a page with the item that reaches this size. */
    private static final int PAGE_BYTES = 1 << 20;

    /** The largest page that a reader accepts. It has room for the largest key and value. */
    private static final int PAGE_BYTES_MAX = 8 << 20;

    /** The magic number of etcd's database, which follows the first 16 bytes. */
    private static final byte[] BOLT_MAGIC = {(byte) 0xED, (byte) 0xDA, 0x0C, (byte) 0xED};

    private static final int BOLT_MAGIC_AT = 16;

    private KeyspaceFile() {}

    /** Whether a path is a regular file that begins like the file of a keyspace. */
    public static boolean isOne(Path path) throws IOException {
        return beginsWith(path, MAGIC);
    }

    /** The same for a stream, which keeps its position. */
    public static boolean isOne(BufferedInputStream in) throws IOException {
        in.mark(MAGIC.length);
        byte[] first = in.readNBytes(MAGIC.length);
        in.reset();
        return Arrays.equals(first, MAGIC);
    }

    /** Whether a path is the backup of a whole cluster, as a file or as a directory. */
    public static boolean isWholeBackup(Path path) throws IOException {
        return beginsWith(BackupFrame.firstFile(path), BackupFrame.MAGIC);
    }

    private static boolean beginsWith(Path path, byte[] magic) throws IOException {
        if (!Files.isRegularFile(path)) return false;
        try (InputStream in = Files.newInputStream(path)) {
            return Arrays.equals(in.readNBytes(magic.length), magic);
        }
    }

    /** The file is not valid. The message is a clause, such as "it is cut short". */
    public static final class InvalidException extends IOException {
        private static final long serialVersionUID = 1;

        InvalidException(String why) {
            super(why);
        }
    }

    /** Writes a file. It keeps no bytes between calls, and does not close the stream. */
    public static final class Writer {

        private final OutputStream out;
        private final MessageDigest hash = BackupFrame.sha256();
        private long written;

        /** Writes the header. Of the keyspace, only the name and the limits are kept. */
        public Writer(OutputStream out, Keyspace keyspace, long revision) throws IOException {
            this.out = out;
            write(MAGIC);
            write(ByteBuffer.allocate(12).putInt(VERSION).putLong(revision).array());
            Keyspace.Builder kept = Keyspace.newBuilder().setName(keyspace.getName());
            page(HEADER, kept.setLimits(keyspace.getLimits()).build().toByteArray());
        }

        /** Writes any number of keys. They must ascend, also from one call to the next. */
        public void keys(List<KeyValue> keys) throws IOException {
            for (int from = 0, to; from < keys.size(); from = to) {
                to = pageEnd(keys, from);
                var page = LoadRequest.Keys.newBuilder().addAllKvs(keys.subList(from, to));
                page(KEYS, page.build().toByteArray());
            }
        }

        /** Writes any number of leases, before or after keys. */
        public void leases(List<SavedLease> leases) throws IOException {
            for (int from = 0, to; from < leases.size(); from = to) {
                to = pageEnd(leases, from);
                var page = LoadRequest.Leases.newBuilder().addAllLeases(leases.subList(from, to));
                page(LEASES, page.build().toByteArray());
            }
        }

        /** Writes the end mark, the padding and the hash, and flushes the stream. */
        public void finish() throws IOException {
            write(new byte[] {END});
            write(new byte[padding(written)]);
            out.write(hash.digest());
            out.flush();
        }

        private static int pageEnd(List<? extends MessageLite> items, int from) {
            int to = from;
            for (long bytes = 0; to < items.size() && bytes < PAGE_BYTES; to++)
                bytes += items.get(to).getSerializedSize() + 2;
            return to;
        }

        private void page(byte kind, byte[] bytes) throws IOException {
            write(ByteBuffer.allocate(5).put(kind).putInt(bytes.length).array());
            write(bytes);
        }

        private void write(byte[] bytes) throws IOException {
            out.write(bytes);
            hash.update(bytes);
            written += bytes.length;
        }
    }

    /** One of the two lists is empty. */
    public record Page(List<KeyValue> keys, List<SavedLease> leases) {}

    /**
     * What a valid file holds.
     *
     * @param bytes those of all keys and values
     * @param hash the file's SHA-256, in hex
     */
    public record Summary(
            Keyspace keyspace, long revision, long keys, long bytes, long leases, String hash) {}

    /**
     * Reads a file once, a page at a time, and throws {@link InvalidException} at the first fault.
     * The hash is at the end, so trust no page before {@link #next} has returned nothing.
     */
    public static final class Reader {

        private final InputStream in;
        private final MessageDigest hash = BackupFrame.sha256();
        private final long revision;
        private final Keyspace keyspace;
        private long read;
        private ByteString lastKey = ByteString.EMPTY;
        private long keys;
        private long bytes;
        private long leases;
        private Optional<Summary> summary = Optional.empty();

        /** Reads the header. The caller closes the stream. */
        public Reader(InputStream in) throws IOException {
            this.in = in;
            byte[] magic = in.readNBytes(MAGIC.length);
            if (!Arrays.equals(magic, MAGIC)) throw new InvalidException(whatElse(magic));
            hash.update(magic);
            read = magic.length;
            int version = read(Integer.BYTES).getInt();
            if (version > VERSION) {
                throw new InvalidException(
                        "it has format %s, and this release reads up to format %s"
                                .formatted(version, VERSION));
            }
            revision = read(Long.BYTES).getLong();
            if (version < 1 || revision < 0 || read(1).get() != HEADER) throw damaged("its header");
            keyspace = page(Keyspace.parser());
        }

        /** Has only the name and the limits. */
        public Keyspace keyspace() {
            return keyspace;
        }

        public long revision() {
            return revision;
        }

        /** The next page, or nothing once the end has been read and the hash is right. */
        public Optional<Page> next() throws IOException {
            if (summary.isPresent()) return Optional.empty();
            byte kind = read(1).get();
            if (kind == KEYS) return Optional.of(new Page(readKeys(), List.of()));
            if (kind == LEASES) return Optional.of(new Page(List.of(), readLeases()));
            if (kind != END) throw damaged("the kind of a page");
            readEnd();
            return Optional.empty();
        }

        /** Reads and checks all that is left. */
        public Summary check() throws IOException {
            while (summary.isEmpty()) next();
            return summary.get();
        }

        private List<KeyValue> readKeys() throws IOException {
            List<KeyValue> page = page(LoadRequest.Keys.parser()).getKvsList();
            for (KeyValue kv : page) {
                if (ByteString.unsignedLexicographicalComparator().compare(lastKey, kv.getKey())
                        >= 0) throw damaged("the order of its keys");
                if (kv.getVersion() < 1
                        || kv.getCreateRevision() < 1
                        || kv.getModRevision() < kv.getCreateRevision()
                        || kv.getModRevision() > revision
                        || kv.getLease() < 0) throw damaged("a key's revision, version or lease");
                lastKey = kv.getKey();
                keys++;
                bytes += kv.getKey().size() + kv.getValue().size();
            }
            return page;
        }

        private List<SavedLease> readLeases() throws IOException {
            List<SavedLease> page = page(LoadRequest.Leases.parser()).getLeasesList();
            for (SavedLease lease : page)
                if (lease.getId() < 1 || lease.getTtlMs() < 0) throw damaged("a lease");
            leases += page.size();
            return page;
        }

        private void readEnd() throws IOException {
            read(padding(read));
            byte[] expected = hash.digest();
            if (!Arrays.equals(read(BackupFrame.HASH_BYTES).array(), expected))
                throw new InvalidException("it is damaged: its SHA-256 does not match");
            if (in.read() >= 0) throw new InvalidException("it has extra bytes after its end");
            String hex = HexFormat.of().formatHex(expected);
            summary = Optional.of(new Summary(keyspace, revision, keys, bytes, leases, hex));
        }

        private <M> M page(Parser<M> parser) throws IOException {
            int length = read(Integer.BYTES).getInt();
            if (length < 0 || length > PAGE_BYTES_MAX) throw damaged("the length of a page");
            try {
                return parser.parseFrom(read(length));
            } catch (InvalidProtocolBufferException unreadable) {
                throw damaged("a page");
            }
        }

        private ByteBuffer read(int length) throws IOException {
            byte[] part = in.readNBytes(length);
            if (part.length < length) throw new InvalidException("it is cut short");
            hash.update(part);
            read += length;
            return ByteBuffer.wrap(part);
        }

        private InvalidException damaged(String what) {
            return new InvalidException(
                    "it is damaged: %s is wrong before byte %s".formatted(what, read));
        }

        private String whatElse(byte[] first) throws IOException {
            if (first.length == 0) return "it is empty";
            if (Arrays.equals(first, Arrays.copyOf(MAGIC, first.length))) return "it is cut short";
            if (Arrays.equals(first, BackupFrame.MAGIC))
                return "it is the backup of a whole cluster";
            in.readNBytes(BOLT_MAGIC_AT - MAGIC.length);
            if (Arrays.equals(in.readNBytes(BOLT_MAGIC.length), BOLT_MAGIC)) {
                return "it is a database of etcd: start etcd on it, and use kvctl import"
                        + " --from-etcd";
            }
            if (first[0] == '{') return "it looks like an export, which kvctl import reads";
            if (first.length > 1 && first[0] == 0x1F && first[1] == (byte) 0x8B)
                return "it is compressed: unpack it with gunzip";
            return "it is not a file of kvctl keyspace save";
        }
    }

    private static int padding(long bytes) {
        return Math.floorMod(-bytes, BLOCK_BYTES);
    }
}
