/**
 * Chooses the nodes that get the replicas of a keyspace. This package must not know how replication
 * works. Start reading at {@link io.quorate.core.placement.Placement}.
 */
package io.quorate.core.placement;
