/**
 * {@code kvctl export} and {@code kvctl import} move keys out of a cluster and into it, and {@code
 * kvctl rewind} restores keys from the cluster's history. Only the commands and their options know
 * the command line.
 *
 * <p>Start reading at {@code Export} and {@code Import}. The readers of dumps and of etcd are in
 * {@code cli.move.source}.
 */
package io.quorate.cli.move;
