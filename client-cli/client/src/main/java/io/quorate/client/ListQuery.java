package io.quorate.client;

import io.quorate.wire.Folders;

import java.util.Arrays;

/**
 * One level of the keys under a prefix, as in S3. A key that has the delimiter after the prefix
 * lies in a folder. The server lists each folder once, and skips what lies in it.
 *
 * @param delimiter 1 to 16 bytes
 * @param after lists only what follows this name of an earlier result; empty: from the first
 * @param limit how many keys and folders at most; 0: no limit
 */
public record ListQuery(Bytes prefix, Bytes delimiter, Bytes after, long limit) {

    public ListQuery {
        if (delimiter.isEmpty() || delimiter.size() > Folders.DELIMITER_BYTES_MAX)
            throw new IllegalArgumentException(
                    "a delimiter has 1 to " + Folders.DELIMITER_BYTES_MAX + " bytes");
        if (limit < 0) throw new IllegalArgumentException("a limit is not negative: " + limit);
    }

    /** The level under a prefix, with the delimiter {@code /}. */
    public static ListQuery of(Bytes prefix) {
        return new ListQuery(prefix, Bytes.utf8("/"), Bytes.EMPTY, 0);
    }

    /** A copy with another delimiter. */
    public ListQuery delimitedBy(Bytes other) {
        return new ListQuery(prefix, other, after, limit);
    }

    /** A copy with another limit on the number of keys and folders. */
    public ListQuery limitedTo(long names) {
        return new ListQuery(prefix, delimiter, after, names);
    }

    /** A copy for the next page, given the last name of this one. */
    public ListQuery startingAfter(Bytes name) {
        return new ListQuery(prefix, delimiter, name, limit);
    }

    Folders folders() {
        return new Folders(delimiter.byteString(), prefix.size());
    }

    /** The first key to read. It skips a listed folder, also at a member that has no delimiter. */
    Bytes start() {
        if (after.isEmpty() || after.compareTo(prefix) < 0) return prefix;
        boolean skipsRest =
                after.size() >= Limits.KEY_BYTES_MAX
                        || folders().folderOf(after.byteString()).isPresent();
        return skipsRest && !after.prefixEnd().isEmpty()
                ? after.prefixEnd()
                : Bytes.wrap(Arrays.copyOf(after.toArray(), after.size() + 1));
    }
}
