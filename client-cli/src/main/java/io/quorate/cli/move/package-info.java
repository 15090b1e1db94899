/**
 * {@code kvctl export} copies keys out of a cluster, and {@code kvctl import} copies keys into a
 * cluster. {@code kvctl rewind} resets keys to their values at an earlier revision. Only the
 * command and option classes deal with the command line.
 *
 * <p>Start reading at {@code Export} and {@code Import}. The classes that read from dump files or
 * from etcd are in {@code cli.move.source}.
 */
package io.quorate.cli.move;
