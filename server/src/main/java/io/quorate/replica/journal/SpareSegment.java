package io.quorate.replica.journal;

/** A preallocated file that can become the next segment: all zero, allocated and durable. */
public final class SpareSegment {

    final String name;
    final DiskFile file;
    final int bytes;

    SpareSegment(String name, DiskFile file, int bytes) {
        this.name = name;
        this.file = file;
        this.bytes = bytes;
    }
}
