package io.quorate.replica.snapshot;

import io.quorate.core.Bytes;
import io.quorate.core.engine.PeerMessage;

import java.util.zip.CRC32C;

/**
 * The messages between the sender and the receiver of a snapshot, the same for every engine. The
 * receiver requests the parts that it lacks. So a lost message, a restart or a change of sender
 * costs only the chunks that were on their way.
 */
public sealed interface SnapshotMessage extends PeerMessage {

    /** An upper estimate of the bytes that a message takes in addition to its content. */
    int OVERHEAD_BYTES = 96;

    @Override
    default int bytes() {
        return OVERHEAD_BYTES;
    }

    /**
     * Asks a member for a snapshot. The requester either has a corrupt state to replace, or wants
     * the snapshot from its own site instead of from a remote site.
     *
     * @param afterIndex the snapshot's index must be greater than this
     */
    record Needed(long afterIndex) implements SnapshotMessage {}

    /** The response to {@link Needed}: a snapshot is being prepared, which may take long. */
    record Preparing() implements SnapshotMessage {}

    /** Offers a snapshot. Repeated until there is a response. */
    record Offer(Manifest manifest) implements SnapshotMessage {
        @Override
        public int bytes() {
            return OVERHEAD_BYTES * (1 + manifest.files().size());
        }
    }

    /** The receiver has got the offer and is busy, with this snapshot or another. */
    record Busy(Bytes snapshot) implements SnapshotMessage {}

    /** Requests a chunk. {@code file} is the file's position in the manifest. */
    record ChunkRequest(Bytes snapshot, int file, long offset, int length)
            implements SnapshotMessage {}

    /** A requested chunk. {@code crc} is the CRC-32C of the content. */
    record Chunk(Bytes snapshot, int file, long offset, int crc, Bytes content)
            implements SnapshotMessage {

        static Chunk of(ChunkRequest request, Bytes content) {
            return new Chunk(request.snapshot, request.file, request.offset, crc(content), content);
        }

        boolean hasValidChecksum() {
            return crc(content) == crc;
        }

        private static int crc(Bytes content) {
            var crc = new CRC32C();
            crc.update(content.array(), content.arrayOffset(), content.size());
            return (int) crc.getValue();
        }

        @Override
        public int bytes() {
            return OVERHEAD_BYTES + content.size();
        }
    }

    enum Outcome {
        /** The receiver has the snapshot's state on disk, from this transfer or another source. */
        HELD,
        /** The receiver could not install the snapshot: it is corrupt, or there is no space. */
        FAILED
    }

    /** The receiver has finished with this snapshot. */
    record Ended(Bytes snapshot, Outcome outcome) implements SnapshotMessage {}
}
