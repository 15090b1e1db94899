package io.quorate.core.dynamo.api;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Row;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Reads a quorum keyspace's durable rows, change list and hints. No method returns more than a
 * page. A row that cannot be read is never reported as absent, because absent means deleted.
 */
public interface RowStore {

    /** A stored row is corrupt: it fails its checksum. */
    final class CorruptRowException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        private final transient Bytes key;

        public CorruptRowException(Bytes key) {
            super("the row of the key " + key + " fails its checksum");
            this.key = key;
        }

        public Bytes key() {
            return key;
        }
    }

    /**
     * A row as it is stored, or {@link Row#NONE}.
     *
     * @throws CorruptRowException if the row is corrupt
     */
    Row row(Bytes key);

    /**
     * Reads the first page of rows in a range. The page carries {@code seen} as its version vector.
     * Throws {@code CorruptRowException} if a row is corrupt.
     */
    RowPage page(ScanRange span, DotSet seen);

    /** Looks up which key each of these writes changed. Returns at most one page. */
    SortedMap<Dot, Bytes> changes(DotSet listed);

    /** The first page of keys, from this one on, whose rows have tombstones. */
    List<Bytes> tombstones(Bytes from);

    /** One page of the index of keys by expiry time, starting at {@code from}. */
    List<Expiry> expiries(Expiry from);

    /** Empties the row cache, so that {@link #row} shows what the disk has. */
    void clearCache();

    /** The total size of the rows read so far. Callers use it to bound the work of a step. */
    long bytesRead();

    /** Whether the disk, even if too full for other writes, has reserve space for deletes. */
    boolean hasSpaceForDeletes();

    /** Whether a full disk has reserve space for an alteration, beyond that for deletes. */
    boolean hasSpaceForAlterations();

    Optional<Hint> hint(Hint.Id id);

    /** The first page of hints for one replica. {@code seat} is its position in the replica set. */
    List<Hint> hints(int seat, int countMax);
}
