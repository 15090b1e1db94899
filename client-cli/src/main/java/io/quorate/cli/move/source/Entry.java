package io.quorate.cli.move.source;

import io.quorate.client.Bytes;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * A key that is being copied from one store to another.
 *
 * @param value empty if the source's value is not a string, such as a Redis list
 * @param siblings the key's other, concurrent values, if it comes from a quorum keyspace
 */
public record Entry(Bytes key, Optional<Bytes> value, KeyTtl ttl, List<Entry> siblings) {

    /** A key with one value. */
    public Entry(Bytes key, Optional<Bytes> value, KeyTtl ttl) {
        this(key, value, ttl, List.of());
    }

    /** Combines entries of one key into one entry with siblings. */
    public static Entry of(List<Entry> values) {
        Entry first = values.getFirst();
        return new Entry(
                first.key, first.value, first.ttl, List.copyOf(values.subList(1, values.size())));
    }

    /** Splits this entry into one entry for each of its values. */
    public List<Entry> values() {
        return Stream.concat(Stream.of(new Entry(key, value, ttl)), siblings.stream()).toList();
    }

    /** Receives the entries of a source, in order. */
    public interface Sink {
        void accept(Entry entry) throws IOException;
    }

    /** A checksum of the key and {@code value}. Siblings are not included. */
    public long checksum() {
        var crc = new CRC32C();
        crc.update(key.toArray());
        value.ifPresent(present -> crc.update(present.toArray()));
        return crc.getValue();
    }

    public int bytes() {
        int bytes = key.size() + value.orElse(Bytes.EMPTY).size();
        for (Entry sibling : siblings) bytes += sibling.value.orElse(Bytes.EMPTY).size();
        return bytes;
    }
}
