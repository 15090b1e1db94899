/**
 * Disaster recovery, and the other work that comes before a node runs. It must not know the running
 * node.
 *
 * <p>{@code BackupRestorer} implements {@code --restore-from}, {@code SoleSurvivor} implements
 * {@code --sole-survivor}, and {@code ClusterIdResolver} finds the node's cluster id.
 */
package io.quorate.boot.recovery;
