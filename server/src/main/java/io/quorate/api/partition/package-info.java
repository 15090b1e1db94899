/**
 * Serves a keyspace that is spread over several groups. It passes each call to the partitions that
 * hold its keys, and merges their responses. It must not know where a group lives, or read a store.
 * Begin with {@link io.quorate.api.partition.PartitionSplitter}.
 */
package io.quorate.api.partition;
