/**
 * What a node does for all its groups together: it schedules their turns, reconciles them with the
 * directory and the members of group 1, balances leaders, and guards against a lost or stalled
 * disk. Like the whole replica layer it is deterministic, and one loop owns it. It must not know
 * how a group is opened, nor any engine.
 *
 * <p>Start reading at {@link io.quorate.replica.node.GroupScheduler}.
 */
package io.quorate.replica.node;
