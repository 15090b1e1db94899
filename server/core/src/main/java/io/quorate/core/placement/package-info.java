/**
 * Describes where replicas are placed: zones and sites, and the replica sets of placed groups with
 * their moves. This package must not know how replication works. Start reading at {@link
 * io.quorate.core.placement.ReplicaSet}.
 */
package io.quorate.core.placement;
