package io.quorate.core.command;

import io.quorate.core.Bytes;

/** A key and one version of it. */
public record KeyVersion(Bytes key, Version version) {

    /** The bytes that a key-value pair adds to a result page's size, beyond its key and value. */
    public static final int OVERHEAD_BYTES = 32;

    /** The bytes that this key and its version add to the size of a page of results. */
    public int bytes() {
        return OVERHEAD_BYTES + key.size() + version.value().size();
    }

    public KeyVersion withoutValue() {
        return new KeyVersion(key, version.withoutValue());
    }
}
