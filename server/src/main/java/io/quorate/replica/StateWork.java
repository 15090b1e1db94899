package io.quorate.replica;

import io.quorate.core.Bytes;
import io.quorate.core.state.DigestScan;
import io.quorate.replica.digest.Scrubbing;
import io.quorate.replica.history.HistoryReads;
import io.quorate.replica.history.PageWork;
import io.quorate.replica.journal.DiskFull;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.SnapshotAnswer;
import io.quorate.replica.snapshot.Snapshots;
import io.quorate.replica.snapshot.StateShelf;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A replica's disk work on its state (flushes, snapshots, scrubs, history reads), split into tasks that run one after the other, off the
 * loop. A thread runs them on a real node, an actor in the simulator, and the test itself in unit
 * tests. Because of this order, a flush never meets a store that is being closed.
 *
 * <p>If a snapshot from another member cannot be installed, the replica gets a result that says
 * so. If work on this node's own state fails, the task throws, and its runner must
 * handle the failure.
 */
public final class StateWork implements Snapshots, Flusher, Scrubbing, HistoryReads {

    /** What a task waits for. The simulator derives its duration from this. */
    public enum Cost {
        /** An fsync. */
        FORCE,
        /** The read or write of a block. */
        BLOCK,
        /** Only the tasks before it. */
        NONE
    }

    /** One unit of disk work. */
    public interface Piece {
        /** Does the work. If it throws, this node stops. */
        void run() throws IOException;
    }

    /** Runs the tasks. */
    public interface Place {

        /** Queues a task, which runs after all earlier ones. */
        void post(Cost cost, Piece piece);

        /** A flush found no space on the disk. The journal grows until a flush succeeds. */
        void noRoomToFlush();

        /** A snapshot could not be taken or read. The node goes on. */
        void snapshotFailed(IOException why);
    }

    private final StateShelf shelf;
    private final Place place;
    private final Consumer<Arrival> arrivals;

    /**
     * Creates a worker for state directories, which only the given runner may use from then on.
     *
     * @param arrivals where the results go
     */
    public StateWork(StateShelf shelf, Place place, Consumer<Arrival> arrivals) {
        this.shelf = shelf;
        this.place = place;
        this.arrivals = arrivals;
    }

    private void answer(SnapshotAnswer answer) {
        arrivals.accept(new Arrival.FromShelf(answer));
    }

    /**
     * Works on an incoming snapshot. If that fails, the snapshot is not installed, and the state
     * stays as it is.
     */
    private void postIncoming(Bytes snapshot, Cost cost, Piece piece) {
        place.post(
                cost,
                () -> {
                    try {
                        piece.run();
                    } catch (DiskFull full) {
                        answer(new SnapshotAnswer.NoRoom(snapshot, full.toString()));
                    } catch (IOException refused) {
                        answer(new SnapshotAnswer.Failed(snapshot, refused.toString()));
                    }
                });
    }

    @Override
    public void flushUpTo(long index) {
        place.post(
                Cost.FORCE,
                () -> {
                    boolean isDurable = shelf.durableApplied().index() >= index;
                    if (!isDurable && !shelf.flush()) place.noRoomToFlush();
                    arrivals.accept(new Arrival.Flushed(shelf.durableApplied()));
                });
    }

    @Override
    public void scrub(DigestScan scan, long bytes) {
        place.post(
                Cost.BLOCK, () -> arrivals.accept(new Arrival.Scrubbed(scan, read(scan, bytes))));
    }

    private static Progress read(DigestScan scan, long bytes) {
        try {
            return scan.readOn(bytes) ? Progress.MORE : Progress.OVER;
        } catch (IllegalStateException closed) {
            return Progress.CLOSED;
        }
    }

    @Override
    public void read(PageWork work) {
        place.post(Cost.BLOCK, () -> arrivals.accept(new Arrival.HistoryRead(work.read())));
    }

    @Override
    public long firstOrigin() {
        return shelf.firstOrigin();
    }

    @Override
    public void take() {
        place.post(
                Cost.FORCE,
                () -> {
                    Optional<Manifest> taken;
                    try {
                        taken = shelf.take();
                    } catch (IOException failed) {
                        place.snapshotFailed(failed);
                        taken = Optional.empty();
                    }
                    answer(new SnapshotAnswer.Taken(taken));
                });
    }

    @Override
    public void read(long ticket, Bytes snapshot, int file, long offset, int length) {
        place.post(
                Cost.BLOCK,
                () -> {
                    Optional<Bytes> content;
                    try {
                        content = shelf.read(snapshot, file, offset, length);
                    } catch (IOException failed) {
                        place.snapshotFailed(failed);
                        content = Optional.empty();
                    }
                    answer(new SnapshotAnswer.Read(ticket, content));
                });
    }

    @Override
    public void release(Bytes snapshot) {
        place.post(Cost.NONE, () -> shelf.release(snapshot));
    }

    @Override
    public void begin(Manifest manifest) {
        Bytes id = manifest.id();
        postIncoming(
                id, Cost.BLOCK, () -> answer(new SnapshotAnswer.Begun(id, shelf.begin(manifest))));
    }

    @Override
    public void write(Bytes snapshot, int file, long offset, Bytes content) {
        postIncoming(
                snapshot,
                Cost.BLOCK,
                () -> {
                    long held = shelf.write(snapshot, file, offset, content);
                    answer(new SnapshotAnswer.Written(snapshot, file, held));
                });
    }

    @Override
    public void finish(Bytes snapshot) {
        postIncoming(
                snapshot,
                Cost.FORCE,
                () -> answer(new SnapshotAnswer.Finished(snapshot, shelf.finish(snapshot))));
    }

    @Override
    public void install(Bytes snapshot) {
        place.post(
                Cost.FORCE,
                () -> answer(new SnapshotAnswer.Installed(snapshot, shelf.install(snapshot))));
    }

    @Override
    public void retire() {
        place.post(Cost.NONE, shelf::retire);
    }

    @Override
    public void drop() {
        place.post(Cost.NONE, shelf::drop);
    }
}
