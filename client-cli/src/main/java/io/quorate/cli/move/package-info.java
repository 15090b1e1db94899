/**
 * Moves keys out of a cluster and into it: {@code kvctl export} and {@code kvctl import}, and
 * {@code kvctl rewind} from its own history. Only the commands and their options know the command
 * line.
 *
 * <p>Start reading at {@code Export} and {@code Import}. The readers of dumps and of etcd are in
 * {@code cli.move.source}.
 */
package io.quorate.cli.move;
