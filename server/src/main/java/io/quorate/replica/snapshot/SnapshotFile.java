package io.quorate.replica.snapshot;

import io.quorate.core.Bytes;

/**
 * One file of a snapshot.
 *
 * @param name its name in the state machine's database
 * @param bytes its size
 * @param hash the SHA-256 of its content
 */
public record SnapshotFile(String name, long bytes, Bytes hash) {

    /** The longest name, in characters. */
    static final int NAME_CHARACTERS_MAX = 128;

    private static final String NAME_REGEX = "[A-Za-z0-9_-][A-Za-z0-9._-]*";

    /**
     * @throws IllegalArgumentException if it is no valid file of a snapshot. The name is used in a
     *     path, so it must not lead to another directory
     */
    public SnapshotFile {
        if (name.length() > NAME_CHARACTERS_MAX || !name.matches(NAME_REGEX))
            throw new IllegalArgumentException("not a file's name: '" + name + "'");
        if (bytes < 0) throw new IllegalArgumentException("a file of " + bytes + " bytes");
        if (hash.size() != ContentHash.BYTES) {
            throw new IllegalArgumentException("a hash of " + hash.size() + " bytes");
        }
    }
}
