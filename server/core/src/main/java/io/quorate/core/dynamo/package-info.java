/**
 * Replication without a leader, after DeCandia and others, "Dynamo", 2007. Anti-entropy compares
 * one version vector per replica (its "clock") instead of Merkle trees.
 * docs/internals/quorum-protocol.md explains it. The package knows neither the store nor any
 * encoding. Its public types are in {@code api}. Read {@code RingMachine} first.
 */
package io.quorate.core.dynamo;
