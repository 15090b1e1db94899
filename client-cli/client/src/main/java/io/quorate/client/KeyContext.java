package io.quorate.client;

import java.util.Base64;

/**
 * What one response knew of one key of a quorum keyspace. A write with it replaces exactly the
 * values that this response knew. The cluster seals it, and refuses it if it is changed or of
 * another key.
 */
public record KeyContext(Bytes sealed) {

    /** Knows no value. A put with it adds a sibling. */
    public static final KeyContext NONE = new KeyContext(Bytes.EMPTY);

    private static final String PREFIX = "c1.";

    /**
     * Reads the text form.
     *
     * @throws IllegalArgumentException if it is none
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
