/**
 * The locations of keyspaces outside group 1, and the pure rules by which their groups follow the
 * cluster's membership and balance their leaders. Group 1's state holds the directory, and its
 * members are the cluster's nodes. This package must not know that state, nor any engine.
 *
 * <p>Start reading at {@link io.quorate.core.directory.Directory}.
 */
package io.quorate.core.directory;
