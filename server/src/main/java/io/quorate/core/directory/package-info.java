/**
 * The directory says which group holds each keyspace that is not in group 1. This package also has
 * the side-effect-free rules by which those groups follow the cluster's membership and balance
 * their leaders. Group 1 stores the directory, and its members are the cluster's nodes. This
 * package must not depend on group 1's state machine, nor on any consensus engine.
 *
 * <p>Start reading at {@link io.quorate.core.directory.Directory}.
 */
package io.quorate.core.directory;
