package io.quorate.client;

import java.util.Base64;

/**
 * The causal context of a key in a quorum keyspace: which of the key's values a response had seen.
 * A write with this context replaces exactly those values. The cluster signs each context, and
 * rejects a context that was altered or belongs to another key.
 */
public record KeyContext(Bytes sealed) {

    /** The empty context. A put with it replaces nothing, and adds a sibling. */
    public static final KeyContext NONE = new KeyContext(Bytes.EMPTY);

    private static final String PREFIX = "c1.";

    /**
     * Parses the text form.
     *
     * @throws IllegalArgumentException if the text is not a context
     */
    public static KeyContext parse(String text) {
        if (!text.startsWith(PREFIX))
            throw new IllegalArgumentException("a context begins with " + PREFIX);
        return new KeyContext(
                Bytes.wrap(Base64.getUrlDecoder().decode(text.substring(PREFIX.length()))));
    }

    /** The text form: letters, digits, {@code -}, {@code _} and {@code .}. */
    @Override
    public String toString() {
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(sealed.toArray());
    }
}
