package io.quorate.client;

import io.quorate.v1.ResponseHeader;

/**
 * The result of a call that has no public record: a header, and what the caller needs beside it.
 */
record Reply<T>(Header header, T value) implements CallResult {

    static <T> Reply<T> of(ResponseHeader header, T value) {
        return new Reply<>(Wire.header(header), value);
    }
}
