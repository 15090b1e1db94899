package io.quorate.cli.move.source;

import io.quorate.client.Bytes;

import java.io.IOException;
import java.util.Optional;

/**
 * A key on its way from one store to another.
 *
 * @param value absent if the source has no string there, but for example a list of Redis
 */
public record Entry(Bytes key, Optional<Bytes> value, KeyTtl ttl) {

    /** Takes one entry after the other. */
    public interface Sink {
        void accept(Entry entry) throws IOException;
    }

    public int bytes() {
        return key.size() + value.orElse(Bytes.EMPTY).size();
    }
}
