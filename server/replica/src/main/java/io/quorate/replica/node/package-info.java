/**
 * What a node does for all its groups together. It schedules their work, balances leaders, and
 * guards against a lost or stalled disk, and against serving after a removal. It also keeps the
 * groups in line with the keyspace directory and the member list, both stored in group 1. Like the
 * whole replica layer, this package is deterministic and runs on one event loop. It must not know
 * how a group is opened, nor any consensus engine.
 *
 * <p>Start reading at {@link io.quorate.replica.node.GroupScheduler}.
 */
package io.quorate.replica.node;
