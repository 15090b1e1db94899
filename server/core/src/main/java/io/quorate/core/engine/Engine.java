package io.quorate.core.engine;

import io.quorate.core.Machine;

/**
 * A consensus engine. The code that drives it in turns (event loop iterations) keeps seven rules:
 *
 * <ol>
 *   <li>it carries out effects in the order they come, and a persist before any effect that names
 *       its ticket;
 *   <li>it sends {@link Input.Persisted} in the order of tickets, and only for durable records;
 *   <li>it sends one {@link Input.TurnEnds} after each turn's inputs;
 *   <li>it responds to every {@link Effect.Apply} with {@link Input.Applied}, unless {@link
 *       Input.SnapshotInstalled} or {@link Input.StateDiscarded} comes first;
 *   <li>it eventually responds to every {@link Effect.SendSnapshot} with {@link
 *       Input.SnapshotEnded};
 *   <li>it sends {@link Input.Tick} in its first turn, and in every turn for which {@link
 *       #wakeNanos} has come;
 *   <li>it never uses the number of a read or of a request twice in one process.
 * </ol>
 */
public interface Engine extends Machine<Input, Effect> {

    /**
     * The longest time before an engine writes a new commit index to disk. A restarted engine
     * applies the entries up to the stored commit index without contacting other members.
     */
    long COMMIT_RECORD_NANOS_MAX = 1_000_000_000L;

    /**
     * When the engine needs its next {@link Input.Tick} if no other input comes, on the clock that
     * is passed to {@code step}. The node asks after each event loop iteration. An early tick does
     * no harm. A tick at the returned time does all work that is due, so after that iteration this
     * method returns a later time.
     *
     * <p>A leader wakes at least once a heartbeat. So a long time between two of its steps means
     * that the process was paused.
     */
    long wakeNanos();

    /** A live view of the engine, which reflects every later step. */
    EngineView view();

    /** A new copy of the engine's current state, which any thread may read. */
    EngineStatus status();
}
