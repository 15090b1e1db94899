/**
 * Serves a keyspace that is split into partitions, each with its own consensus group. This package
 * passes each call to the partitions that hold the call's keys, and merges their responses. It must
 * not know which nodes host a group, or read a store. Begin with {@link
 * io.quorate.api.partition.PartitionSplitter}.
 */
package io.quorate.api.partition;
