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
import java.util.Optional;
import java.util.function.Consumer;

/** Writes that a rewind is going to make. They wait in a temporary file, so they take no memory. */
final class RewindPlan implements Closeable {

    /**
     * @param value empty for a delete
     * @param modRevision the write is made only if the key still has it; 0 if it was absent
     */
    record Write(Bytes key, Optional<Bytes> value, long modRevision) {

        int bytes() {
            return 2 * key.size() + value.map(its -> key.size() + its.size()).orElse(0);
        }

        Txn txn() {
            return Txn.when(
                            modRevision == 0
                                    ? Compare.absent(key)
                                    : Compare.unchangedSince(key, modRevision))
                    .then(
                            value.<Txn.Operation>map(its -> Txn.put(key, its))
                                    .orElse(Txn.delete(Keys.of(key))));
        }
    }

    private final FileChannel file;
    private final DataOutputStream out;
    private long count;

    RewindPlan() throws IOException {
        file =
                FileChannel.open(
                        Files.createTempFile("kvctl-rewind", ""), READ, WRITE, DELETE_ON_CLOSE);
        out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
    }

    void add(Write write) throws IOException {
        write(write.key());
        out.writeBoolean(write.value().isPresent());
        if (write.value().isPresent()) write(write.value().get());
        out.writeLong(write.modRevision());
        count++;
    }

    private void write(Bytes bytes) throws IOException {
        out.writeInt(bytes.size());
        out.write(bytes.toArray());
    }

    /** Ends the plan. A lack of space shows here at the latest. */
    void finish() throws IOException {
        out.flush();
    }

    void forEach(Consumer<Write> action) throws IOException {
        var in =
                new DataInputStream(
                        new BufferedInputStream(Channels.newInputStream(file.position(0))));
        for (long i = 0; i < count; i++) {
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
        file.close();
    }
}
