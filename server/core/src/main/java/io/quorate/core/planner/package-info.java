/**
 * Plans where the replicas and the leaders of placed groups go, and who votes in group 1. Each plan
 * is a function of one picture of the cluster, so any leader of group 1 can continue another's
 * work. This package must not know how the picture is gathered, or how a move is carried out.
 *
 * <p>Start reading at {@link io.quorate.core.planner.MovePlanner}.
 */
package io.quorate.core.planner;
