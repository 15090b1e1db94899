/**
 * A node's replica of a quorum (Dynamo-style) keyspace: it drives the state machine of {@code
 * core.dynamo} over the journal and a store, and encodes its rows and messages. Read {@code
 * RingReplica} first.
 */
package io.quorate.replica.dynamo;
