/**
 * The keyspace directory, and the side-effect-free rules by which consensus groups follow the
 * cluster's membership and balance their leaders. Group 1 stores the directory, and its members are
 * the cluster's nodes. The directory maps each keyspace outside group 1 to its group. This package
 * must not depend on group 1's state machine, nor on any consensus engine.
 *
 * <p>Start reading at {@link io.quorate.core.directory.Directory}.
 */
package io.quorate.core.directory;
