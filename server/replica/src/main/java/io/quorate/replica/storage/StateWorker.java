package io.quorate.replica.storage;

import io.quorate.core.Bytes;
import io.quorate.core.engine.LogId;
import io.quorate.core.state.digest.ScrubScan;
import io.quorate.core.store.StoreDamagedException;
import io.quorate.replica.api.Flusher;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.digest.ScrubReads;
import io.quorate.replica.history.PurgePageRequest;
import io.quorate.replica.journal.DiskFullException;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.SnapshotMessage;
import io.quorate.replica.snapshot.SnapshotPort;
import io.quorate.replica.snapshot.SnapshotResult;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs a replica's disk work (flushes, snapshots, scrubs, history reads) as sequential tasks off
 * the event loop, so a flush never races with closing a store. A thread runs the tasks on a real
 * node, an actor in the simulator, and the test itself in unit tests.
 *
 * <p>A failure to install another member's snapshot is reported to the replica as a result. If work
 * on this node's own state fails, the task throws, and its runner must handle the failure. Damage
 * is no such failure: the replica learns of it from its store.
 */
public final class StateWorker implements SnapshotPort, Flusher, ScrubReads {

    /** The kind of I/O that a task waits for. The simulator derives the task's duration from it. */
    public enum Cost {
        /** An fsync. */
        FORCE,
        /** One read or write of a disk block. */
        BLOCK,
        /** No I/O of its own: the task waits only for earlier tasks. */
        NONE
    }

    public interface Task {
        /** Does the work. If it throws, this node stops. */
        void run() throws IOException;
    }

    /** Work on a group's state files that the replica did not request, such as a backup. */
    public interface Job<T> {
        T of(StateDirectories directories) throws IOException;
    }

    private interface Work<T> {
        T run() throws IOException;
    }

    public interface TaskRunner {

        /** Queues a task, which runs after all earlier ones. */
        void post(Cost cost, Task task);

        /** A flush found no space on the disk. The journal grows until a flush succeeds. */
        void noSpaceToFlush();

        /** A snapshot could not be taken or read. The node goes on. */
        void snapshotFailed(IOException why);
    }

    private final StateDirectories directories;
    private final TaskRunner runner;
    private final Consumer<ReplicaInput> inputs;

    /**
     * Creates a worker that sends its results to {@code inputs}. From now on, only tasks on {@code
     * runner} may use the directories.
     */
    public StateWorker(
            StateDirectories directories, TaskRunner runner, Consumer<ReplicaInput> inputs) {
        this.directories = directories;
        this.runner = runner;
        this.inputs = inputs;
    }

    private void post(Cost cost, Work<SnapshotResult> work) {
        runner.post(cost, () -> inputs.accept(new ReplicaInput.FromSnapshotStore(work.run())));
    }

    /**
     * Queues a task for an incoming snapshot. If the task fails, the node keeps its current state
     * and does not install the snapshot.
     */
    private void postIncoming(Bytes snapshot, Cost cost, Work<SnapshotResult> work) {
        post(
                cost,
                () -> {
                    try {
                        return work.run();
                    } catch (DiskFullException full) {
                        return new SnapshotResult.NoSpace(snapshot, full.toString());
                    } catch (IOException | StoreDamagedException refused) {
                        return new SnapshotResult.Failed(snapshot, refused.toString());
                    }
                });
    }

    /** Takes or reads a local snapshot. If I/O fails, reports the error and returns empty. */
    private <T> Optional<T> orEmpty(Work<Optional<T>> work) {
        try {
            return work.run();
        } catch (IOException failed) {
            runner.snapshotFailed(failed);
            return Optional.empty();
        } catch (StoreDamagedException damaged) {
            runner.snapshotFailed(new IOException(damaged.getMessage(), damaged));
            return Optional.empty();
        }
    }

    /** Queues a job. {@code then} gets its result on the runner's thread; empty if it failed. */
    public <T> void submit(Job<T> job, Consumer<Optional<T>> then) {
        runner.post(Cost.BLOCK, () -> then.accept(orEmpty(() -> Optional.of(job.of(directories)))));
    }

    @Override
    public void flushUpTo(long index) {
        runner.post(Cost.FORCE, () -> inputs.accept(new ReplicaInput.Flushed(flush(index))));
    }

    /** Returns the last durable entry, which a damaged store may be unable to tell. */
    private LogId flush(long index) {
        try {
            boolean isDurable = directories.durableApplied().index() >= index;
            if (!isDurable && !directories.flush() && directories.live().damage().isEmpty())
                runner.noSpaceToFlush();
            return directories.durableApplied();
        } catch (StoreDamagedException damaged) {
            return LogId.NONE;
        }
    }

    /** Checks all files of the live store. It records what is wrong as its {@code damage}. */
    public void verify() {
        runner.post(Cost.BLOCK, directories::verify);
    }

    /** See {@link StateDirectories#releasedAtStart}. */
    public long releasedAtStart() {
        return directories.releasedAtStart();
    }

    @Override
    public void scrub(ScrubScan scan, long bytes) {
        runner.post(
                Cost.BLOCK,
                () -> inputs.accept(new ReplicaInput.Scrubbed(scan, read(scan, bytes))));
    }

    private static Progress read(ScrubScan scan, long bytes) {
        try {
            return scan.readMore(bytes) ? Progress.MORE : Progress.OVER;
        } catch (IllegalStateException closed) {
            return Progress.CLOSED;
        }
    }

    /** Reads a page of compacted history, for the replica to purge. */
    public void read(PurgePageRequest work) {
        runner.post(Cost.BLOCK, () -> inputs.accept(new ReplicaInput.HistoryRead(work.read())));
    }

    @Override
    public long initialSnapshotIndex() {
        return directories.initialSnapshotIndex();
    }

    @Override
    public void take() {
        post(Cost.FORCE, () -> new SnapshotResult.Taken(orEmpty(directories::takeSnapshot)));
    }

    @Override
    public void read(long ticket, SnapshotMessage.ChunkRequest chunk) {
        Work<Optional<Bytes>> read =
                () ->
                        directories.read(
                                chunk.snapshot(), chunk.file(), chunk.offset(), chunk.length());
        post(Cost.BLOCK, () -> new SnapshotResult.Read(ticket, orEmpty(read)));
    }

    @Override
    public void release(Bytes snapshot) {
        runner.post(Cost.NONE, () -> directories.release(snapshot));
    }

    @Override
    public void begin(Manifest manifest) {
        Bytes id = manifest.id();
        postIncoming(
                id, Cost.BLOCK, () -> new SnapshotResult.Begun(id, directories.begin(manifest)));
    }

    @Override
    public void write(Bytes id, int file, long offset, Bytes content) {
        Work<Long> write = () -> directories.write(id, file, offset, content);
        postIncoming(id, Cost.BLOCK, () -> new SnapshotResult.Written(id, file, write.run()));
    }

    @Override
    public void finish(Bytes id) {
        postIncoming(id, Cost.FORCE, () -> new SnapshotResult.Finished(id, directories.finish(id)));
    }

    @Override
    public void install(Bytes id) {
        post(Cost.FORCE, () -> new SnapshotResult.Installed(directories.install(id)));
    }

    @Override
    public void retire() {
        runner.post(Cost.NONE, directories::retire);
    }

    @Override
    public void drop() {
        runner.post(Cost.NONE, directories::drop);
    }
}
