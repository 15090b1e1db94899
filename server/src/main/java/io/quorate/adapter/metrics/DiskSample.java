package io.quorate.adapter.metrics;

/**
 * The use of a node's disk, in bytes.
 *
 * @param journalFirstIndex the first entry that the journal holds
 * @param journal the size of the journal's files
 * @param free the free space for this node on the file system
 * @param size the size of the file system
 */
public record DiskSample(long journalFirstIndex, long journal, long free, long size) {}
