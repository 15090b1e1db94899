package io.quorate.client;

import com.google.protobuf.ByteString;

import io.quorate.wire.Folders;

import java.util.List;
import java.util.Optional;

/** The keys and folders of a {@link ListQuery}, ascending. {@code more}: its limit cut some off. */
public record ListResult(Header header, List<Entry> entries, boolean more) implements CallResult {

    /** A whole key, or a folder's whole prefix, which ends with the delimiter. */
    public record Entry(Bytes name, boolean isFolder) {}

    /** Members before 0.4.0 ignore the delimiter, so the client makes the folders again. */
    static ListResult of(Folders folders, RangePage last, List<KeyValue> kvs) {
        List<Entry> entries = kvs.stream().map(kv -> entry(folders, kv.key())).distinct().toList();
        return new ListResult(last.header(), entries, last.more());
    }

    private static Entry entry(Folders folders, Bytes key) {
        Optional<ByteString> folder = folders.folderOf(key.byteString());
        return new Entry(folder.map(Bytes::of).orElse(key), folder.isPresent());
    }
}
