/**
 * A node's part in a quorum keyspace: it drives the machine of {@code core.dynamo} over the journal
 * and a store, and encodes its rows and messages. Read {@code RingReplica} first.
 */
package io.quorate.replica.dynamo;
