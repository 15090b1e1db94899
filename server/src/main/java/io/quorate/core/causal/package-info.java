/**
 * The values of quorum keyspaces: names of writes, sets of them, rows that merge, and the ring of
 * replicas. All are immutable. A constructor throws an {@link IllegalArgumentException} for a value
 * that cannot exist, so decoders need no checks of their own. The package knows no messages and no
 * time. Read {@link io.quorate.core.causal.Dot} first, and then {@link io.quorate.core.causal.Row}.
 */
package io.quorate.core.causal;
