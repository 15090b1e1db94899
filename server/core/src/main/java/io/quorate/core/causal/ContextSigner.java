package io.quorate.core.causal;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Optional;

/**
 * Signs the causal contexts that are given to clients, and verifies those that clients send back.
 * With a forged context, or a context from another key or keyspace, a write could replace values
 * that the client never read. The signature is the first half of an HMAC-SHA-256 (RFC 2104) of the
 * row's key and the context's write ids. Not thread-safe.
 */
public final class ContextSigner {

    private static final int TAG_BYTES = 16;
    private static final int BLOCK_BYTES = 64;

    /** HMAC's two hash states, precomputed from the secret to halve the cost (RFC 2104, 4). */
    private final MessageDigest inner;

    private final MessageDigest outer;

    public ContextSigner(Ring ring) {
        this.inner = keyed(ring.secret(), 0x36);
        this.outer = keyed(ring.secret(), 0x5C);
    }

    private static MessageDigest keyed(Bytes secret, int pad) {
        byte[] block = Arrays.copyOf(secret.toArray(), BLOCK_BYTES);
        for (int i = 0; i < BLOCK_BYTES; i++) block[i] = (byte) (block[i] ^ pad);
        try {
            MessageDigest hash = MessageDigest.getInstance("SHA-256");
            hash.update(block);
            return hash;
        } catch (NoSuchAlgorithmException missing) {
            throw new InvariantViolation("every Java has SHA-256", missing);
        }
    }

    public Bytes sign(Bytes key, DotSet context) {
        var to = new RowWriter(context.bytes() + TAG_BYTES);
        RowCodec.write(to, context);
        return to.raw(Bytes.wrap(tag(key, to.done()))).done();
    }

    /** Returns the decoded context, or empty unless this ring signed it for this key. */
    public Optional<DotSet> verify(Bytes key, Bytes signed) {
        int end = signed.size() - TAG_BYTES;
        if (end < 0) return Optional.empty();
        Bytes dots = signed.slice(0, end);
        byte[] tag = signed.slice(end, signed.size()).toArray();
        if (!MessageDigest.isEqual(tag(key, dots), tag)) return Optional.empty();
        return RowReader.untrusted(dots, RowCodec::dots);
    }

    private byte[] tag(Bytes key, Bytes dots) {
        Bytes text = new RowWriter(BLOCK_BYTES).sized(key).raw(dots).done();
        return Arrays.copyOf(digest(outer, digest(inner, text.toArray())), TAG_BYTES);
    }

    private static byte[] digest(MessageDigest keyed, byte[] text) {
        try {
            return ((MessageDigest) keyed.clone()).digest(text);
        } catch (CloneNotSupportedException refused) {
            throw new InvariantViolation("the JDK's SHA-256 can be cloned", refused);
        }
    }
}
