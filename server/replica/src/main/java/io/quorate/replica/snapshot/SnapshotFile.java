package io.quorate.replica.snapshot;

import io.quorate.core.Bytes;

/** One file of a snapshot: its name in the state machine's database, its size and its SHA-256. */
public record SnapshotFile(String name, long bytes, Bytes hash) {

    static final int NAME_CHARACTERS_MAX = 128;

    private static final String NAME_REGEX = "[A-Za-z0-9_-][A-Za-z0-9._-]*";

    /** Rejects an invalid file. The name is used in a path, so it must not leave the directory. */
    public SnapshotFile {
        if (name.length() > NAME_CHARACTERS_MAX || !name.matches(NAME_REGEX))
            throw new IllegalArgumentException("not a file's name: '" + name + "'");
        if (bytes < 0) throw new IllegalArgumentException("a file of " + bytes + " bytes");
        if (hash.size() != ContentHash.BYTES) {
            throw new IllegalArgumentException("a hash of " + hash.size() + " bytes");
        }
    }
}
