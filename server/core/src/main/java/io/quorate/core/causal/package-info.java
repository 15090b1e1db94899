/**
 * The data types of quorum keyspaces: write ids (dots), sets of dots, mergeable rows, and the
 * replica set (ring). All are immutable. A constructor throws an {@link IllegalArgumentException}
 * for an invalid value, so decoders need no checks of their own. The package uses no messages and
 * no clock. Read {@link io.quorate.core.causal.Dot} first, and then {@link
 * io.quorate.core.causal.Row}.
 */
package io.quorate.core.causal;
