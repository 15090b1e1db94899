/**
 * Plans which nodes hold the replicas of placed groups (consensus groups that run on only some
 * members), which nodes lead those groups, and who votes in group 1 (the group that stores the
 * cluster's metadata). Each plan is a pure function of a snapshot of the cluster's state, so a new
 * leader of group 1 can continue the previous leader's work. This package must not know how the
 * snapshot is gathered, or how a move is carried out.
 *
 * <p>Start reading at {@link io.quorate.core.planner.MovePlanner}.
 */
package io.quorate.core.planner;
