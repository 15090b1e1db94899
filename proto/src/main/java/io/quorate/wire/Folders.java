package io.quorate.wire;

import com.google.protobuf.ByteString;

import io.quorate.v1.RangeRequest;

import java.util.Optional;

/**
 * How a range with a delimiter groups keys into folders. An empty delimiter makes no folders.
 *
 * @param prefixBytes how many bytes of each key come before the search for the delimiter
 */
public record Folders(ByteString delimiter, long prefixBytes) {

    /** The longest delimiter. It bounds the work of searching a key. */
    public static final int DELIMITER_BYTES_MAX = 16;

    public static Folders of(RangeRequest request) {
        return new Folders(
                request.getDelimiter(), Integer.toUnsignedLong(request.getPrefixBytes()));
    }

    public boolean isOff() {
        return delimiter.isEmpty();
    }

    /** The name of the folder in which a key lies, with its delimiter; empty if there is none. */
    public Optional<ByteString> folderOf(ByteString key) {
        if (isOff()) return Optional.empty();
        for (long at = prefixBytes; at + delimiter.size() <= key.size(); at++) {
            if (hasDelimiterAt(key, (int) at))
                return Optional.of(key.substring(0, (int) at + delimiter.size()));
        }
        return Optional.empty();
    }

    private boolean hasDelimiterAt(ByteString key, int at) {
        for (int i = 0; i < delimiter.size(); i++) {
            if (key.byteAt(at + i) != delimiter.byteAt(i)) return false;
        }
        return true;
    }
}
