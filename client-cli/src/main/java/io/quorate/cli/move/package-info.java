/**
 * Moves keys out of a cluster and into it, for {@code kvctl export} and {@code kvctl import}. This
 * package knows nothing of the command line. Read {@link io.quorate.cli.move.Export} and {@link
 * io.quorate.cli.move.Import} first.
 */
package io.quorate.cli.move;
