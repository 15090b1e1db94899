package io.quorate.replica.journal;

/** A preallocated file that can become the next segment: all zero, allocated and durable. */
public record SpareSegment(String name, DiskFile file, int bytes) {}
