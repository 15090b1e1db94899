/**
 * Checks that a history is linearizable (Herlihy and Wing 1990), using only what clients saw. It
 * uses Wing and Gong's search (1993), with Lowe's cache of visited configurations (2017). It checks
 * each key separately, which is enough because linearizability is local (Herlihy and Wing, theorem
 * 1; P-compositionality of Horn and Kroening 2015). It may rely on the revisions in responses only
 * as far as a {@link io.quorate.verify.linearizability.Model} specifies them.
 *
 * <p>Start reading at {@link io.quorate.verify.linearizability.Linearizability}; {@code Search} has
 * the algorithm.
 */
package io.quorate.verify.linearizability;
