package io.quorate.client;

import java.util.List;

/**
 * All values of a key.
 *
 * @param values none if the key does not exist; several after concurrent writes
 */
public record Siblings(Header header, List<Bytes> values) implements CallResult {

    /** The causal context with which a write replaces all these values. */
    public KeyContext context() {
        return header.context();
    }
}
