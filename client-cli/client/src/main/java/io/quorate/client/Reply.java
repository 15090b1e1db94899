package io.quorate.client;

import io.quorate.v1.ResponseHeader;

/** A response header and one value: the result of a call that has no public result type. */
record Reply<T>(Header header, T value) implements CallResult {

    static <T> Reply<T> of(ResponseHeader header, T value) {
        return new Reply<>(Wire.header(header), value);
    }
}
