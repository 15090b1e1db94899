package io.quorate.client;

import java.util.List;

/**
 * All values of a key.
 *
 * @param values none if the key does not exist; several after writes that did not know of each
 *     other
 */
public record Siblings(Header header, List<Bytes> values) implements CallResult {

    /** With it, a write replaces all these values. */
    public KeyContext context() {
        return header.context();
    }
}
