/**
 * What nodes tell each other about placed groups, and the picture of the cluster that a node forms
 * from it. Nothing here is logged. This package must not know how moves are planned or carried out.
 *
 * <p>Start reading at {@link io.quorate.replica.placement.NodeReports}.
 */
package io.quorate.replica.placement;
