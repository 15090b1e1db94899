package io.quorate.cli.move;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorate.client.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.Keys;
import io.quorate.client.Txn;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The writes that {@code kvctl rewind} is going to make. The writes are kept in memory up to a
 * limit, and only the rest goes to a temporary file. The file is a last resort because kvctl may
 * run in a container without a writable directory.
 */
final class RewindPlan implements Closeable {

    /**
     * A put, or a delete if there is no {@code value}. The write is made only if the key's
     * modification revision still equals {@code modRevision}; 0 means that the key must be absent.
     */
    record Write(Bytes key, Optional<Bytes> value, long modRevision) {

        int bytes() {
            return 2 * key.size() + value.map(present -> key.size() + present.size()).orElse(0);
        }

        /** A deep copy, so that the write does not keep a whole response buffer in memory. */
        private Write copy() {
            Optional<Bytes> ownValue = value.map(present -> Bytes.wrap(present.toArray()));
            return new Write(Bytes.wrap(key.toArray()), ownValue, modRevision);
        }

        Txn txn() {
            Compare unchanged =
                    modRevision == 0
                            ? Compare.absent(key)
                            : Compare.unchangedSince(key, modRevision);
            return Txn.when(unchanged)
                    .then(value.isPresent() ? Txn.put(key, value.get()) : Txn.delete(Keys.of(key)));
        }
    }

    /**
     * The memory limit of one plan. A rewind keeps two plans at once, one for the writes that make
     * the keyspace larger and one for the other writes. Both must fit in kvctl's heap of 512 MiB.
     */
    static final long MEMORY_BYTES_MAX = 64 << 20;

    /** The heap overhead of a write's objects, beyond its key and value. */
    private static final int WRITE_OVERHEAD_BYTES = 150;

    private record Overflow(FileChannel file, DataOutputStream out) {}

    private final Path temporaryDirectory;
    private final List<Write> inMemory = new ArrayList<>();
    private long bytes;
    private Optional<Overflow> overflow = Optional.empty();
    private long inFile;

    RewindPlan(Path temporaryDirectory) {
        this.temporaryDirectory = temporaryDirectory;
    }

    void add(Write write) throws IOException {
        bytes += write.bytes() + WRITE_OVERHEAD_BYTES;
        if (bytes <= MEMORY_BYTES_MAX) {
            inMemory.add(write.copy());
            return;
        }
        if (overflow.isEmpty()) overflow = Optional.of(open());
        DataOutputStream out = overflow.get().out();
        write(write.key(), out);
        out.writeBoolean(write.value().isPresent());
        if (write.value().isPresent()) write(write.value().get(), out);
        out.writeLong(write.modRevision());
        inFile++;
    }

    private Overflow open() throws IOException {
        try {
            Path path = Files.createTempFile(temporaryDirectory, "kvctl-rewind", "");
            var file = FileChannel.open(path, READ, WRITE, DELETE_ON_CLOSE);
            var out = new BufferedOutputStream(Channels.newOutputStream(file));
            return new Overflow(file, new DataOutputStream(out));
        } catch (IOException refused) {
            String needed = "so large a rewind needs a temporary file, and " + temporaryDirectory;
            throw new IOException(needed + " takes none: set TMPDIR; nothing was changed", refused);
        }
    }

    private static void write(Bytes bytes, DataOutputStream out) throws IOException {
        out.writeInt(bytes.size());
        out.write(bytes.toArray());
    }

    /** Flushes the temporary file, so that a full disk is noticed before any key is changed. */
    void finish() throws IOException {
        if (overflow.isPresent()) overflow.get().out().flush();
    }

    void forEach(Consumer<Write> action) throws IOException {
        inMemory.forEach(action);
        if (overflow.isEmpty()) return;
        FileChannel file = overflow.get().file().position(0);
        var in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(file)));
        for (long i = 0; i < inFile; i++) {
            Bytes key = read(in);
            Optional<Bytes> value = in.readBoolean() ? Optional.of(read(in)) : Optional.empty();
            action.accept(new Write(key, value, in.readLong()));
        }
    }

    private static Bytes read(DataInputStream in) throws IOException {
        return Bytes.wrap(in.readNBytes(in.readInt()));
    }

    @Override
    public void close() throws IOException {
        if (overflow.isPresent()) overflow.get().file().close();
    }
}
