package io.quorate.replica.snapshot;

import io.quorate.core.Bytes;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Computes a SHA-256 incrementally, to identify content. Not thread-safe. */
public final class ContentHash {

    public static final int BYTES = 32;

    private final MessageDigest digest;

    public ContentHash() {
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java platform has SHA-256", impossible);
        }
    }

    /** Adds the remaining bytes of the buffer. */
    public void add(ByteBuffer content) {
        digest.update(content);
    }

    public void add(Bytes content) {
        digest.update(content.array(), content.arrayOffset(), content.size());
    }

    /** Returns the hash of all added bytes, and resets this object for a new hash. */
    public Bytes finish() {
        return Bytes.wrap(digest.digest());
    }

    /** The hash of the parts, one after the other. */
    public static Bytes of(Bytes... parts) {
        var hash = new ContentHash();
        for (Bytes part : parts) hash.add(part);
        return hash.finish();
    }

    public static String hex(Bytes hash) {
        return HexFormat.of().formatHex(hash.toArray());
    }
}
