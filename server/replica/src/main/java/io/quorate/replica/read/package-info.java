/**
 * Decides when a replica of a consensus group may serve a read: linearizable (read index), session,
 * bounded staleness, eventual, or at a revision. It is deterministic, and the replica's loop owns
 * it. It must not know how the engine confirms a read index, nor which keys a caller reads.
 *
 * <p>Start reading at {@code ReadQueue}.
 */
package io.quorate.replica.read;
