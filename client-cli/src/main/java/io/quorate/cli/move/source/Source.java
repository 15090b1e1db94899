package io.quorate.cli.move.source;

import io.quorate.client.Bytes;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/** The source of an import's keys. Every read must return the same keys in the same order. */
public interface Source extends Closeable {

    /**
     * How far an import has got.
     *
     * @param revision the source's revision at which the import reads; 0 if the source has no
     *     revisions
     * @param entries how many entries the import has processed
     * @param lastKey the key of the last processed entry
     * @param checksum the sum of the processed entries' {@link Entry#checksum}s; empty if the
     *     import was started by an older release, which kept no checksum
     */
    record Position(long revision, long entries, Bytes lastKey, OptionalLong checksum) {}

    /**
     * The result of checking an import's source.
     *
     * @param identity a text that distinguishes this source from others, such as etcd's cluster id
     *     or a file's size and checksum
     * @param revision the source's latest revision; 0 if the source, such as a dump file, cannot be
     *     read at a chosen revision
     * @param etcdRevision the highest etcd revision found in the source, whether that is a running
     *     etcd or a dump of etcd; 0 if the keys are not from etcd
     */
    record Checked(String identity, long revision, long etcdRevision) {}

    /** Validates the source as far as possible, before the import stores its first key. */
    Checked check(BooleanSupplier isInterrupted) throws IOException;

    /**
     * Passes each key with this prefix to the sink, and returns warnings for the user.
     *
     * @param after the progress of an earlier run; reading resumes after that position
     */
    List<String> read(Bytes prefix, Position after, Entry.Sink sink) throws IOException;
}
