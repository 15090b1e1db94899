package io.quorate.replica.journal;

/**
 * An allocated and durable file that can become the next segment. A new file is all zeros, and a
 * reused one still holds a released segment.
 */
public record SpareSegment(String name, DiskFile file, int bytes, boolean isReused) {}
