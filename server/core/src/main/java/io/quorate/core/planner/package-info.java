/**
 * Plans where replicas and leaders go:
 *
 * <ul>
 *   <li>which nodes hold and lead each "placed" group (a consensus group that runs on only some
 *       members);
 *   <li>which nodes vote in group 1 (the consensus group that stores the cluster's metadata).
 * </ul>
 *
 * <p>The planner runs on the leader of group 1. Each plan is a pure function of a snapshot of the
 * cluster's state, so a new leader can continue the previous leader's work. This package must not
 * know how the snapshot is gathered, or how a move is carried out.
 *
 * <p>Start reading at {@link io.quorate.core.planner.MovePlanner}.
 */
package io.quorate.core.planner;
