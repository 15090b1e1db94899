/**
 * Checks that a history is linearizable (Herlihy and Wing 1990), from what clients saw alone. The
 * search is Wing and Gong's (1993) and remembers the configurations that it has seen, as Lowe's
 * does (2017). It goes key by key, which is enough because linearizability is local (Herlihy and
 * Wing, theorem 1; P-compositionality of Horn and Kroening 2015). It must not trust revisions
 * further than a {@link io.quorate.verify.linearizability.Model} says.
 *
 * <p>Start reading at {@link io.quorate.verify.linearizability.Linearizability}; {@code Search} is
 * the search.
 */
package io.quorate.verify.linearizability;
