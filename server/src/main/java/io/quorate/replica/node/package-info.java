/**
 * What a node does for all its groups together. It schedules their work, balances leaders, and
 * guards against a lost or stalled disk. It also keeps the groups in line with the keyspace
 * directory and the member list, which group 1 holds. Like the whole replica layer it is
 * deterministic, and one event loop owns it. It must not know how a group is opened, nor any
 * consensus engine.
 *
 * <p>Start reading at {@link io.quorate.replica.node.GroupScheduler}.
 */
package io.quorate.replica.node;
