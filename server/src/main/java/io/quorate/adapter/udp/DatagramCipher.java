package io.quorate.adapter.udp;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts datagrams with AES-GCM. A member that accepts a peer connection over TLS generates a key
 * for that peer's datagrams, and sends it back on the connection. So each key has one sender, whose
 * counter is the nonce, and the key is revoked when the connection closes. Owned by the event loop.
 *
 * <pre>
 * datagram = number of the key (4), format (1), counter (8), encrypted message, tag (16)
 * key      = its number (4), secret (32)
 * </pre>
 */
public final class DatagramCipher {

    /** The format byte of an encrypted datagram; a plain one has 1 at the same offset. */
    private static final byte FORMAT = 2;

    private static final int HEADER_BYTES = Integer.BYTES + 1 + Long.BYTES;
    private static final int TAG_BYTES = 16;
    private static final int NONCE_BYTES = 12;
    private static final int SECRET_BYTES = 32;

    /** A decrypted message, and its authenticated sender. */
    record Opened(NodeId sender, ByteBuffer message) {}

    private record Inbound(NodeId sender, SecretKey secret, ReplayWindow seen) {}

    private static final class Outbound {
        final int number;
        final SecretKey secret;
        long counter;

        Outbound(int number, SecretKey secret) {
            this.number = number;
            this.secret = secret;
        }
    }

    private final Map<Integer, Inbound> inbound = new HashMap<>();
    private final Map<NodeId, Outbound> outbound = new HashMap<>();

    /** Generates the key for the datagrams that {@code sender} sends here. Revokes its old key. */
    public Bytes issueKey(NodeId sender) {
        revokeKey(sender);
        var random = new SecureRandom();
        byte[] key = new byte[Integer.BYTES + SECRET_BYTES];
        do {
            random.nextBytes(key);
        } while (inbound.containsKey(number(key)));
        inbound.put(number(key), new Inbound(sender, secret(key), new ReplayWindow()));
        return Bytes.wrap(key);
    }

    /** Stops accepting datagrams encrypted with the key issued to a node. */
    public void revokeKey(NodeId sender) {
        inbound.values().removeIf(key -> key.sender().equals(sender));
    }

    /**
     * Sets the key that encrypts future datagrams to {@code receiver}, which issued that key. An
     * empty key removes the current one.
     */
    public void useKey(NodeId receiver, Bytes issued) {
        outbound.remove(receiver);
        if (issued.size() != Integer.BYTES + SECRET_BYTES) return;
        byte[] key = issued.toArray();
        outbound.put(receiver, new Outbound(number(key), secret(key)));
    }

    private static int number(byte[] key) {
        return ByteBuffer.wrap(key).getInt();
    }

    private static SecretKey secret(byte[] key) {
        return new SecretKeySpec(key, Integer.BYTES, SECRET_BYTES, "AES");
    }

    /** Encrypts a message; empty if the receiver has issued no key to this node. */
    Optional<ByteBuffer> seal(NodeId receiver, ByteBuffer message) {
        Outbound key = outbound.get(receiver);
        if (key == null) return Optional.empty();
        var datagram = ByteBuffer.allocate(HEADER_BYTES + message.remaining() + TAG_BYTES);
        datagram.putInt(key.number).put(FORMAT).putLong(++key.counter);
        try {
            cipher(Cipher.ENCRYPT_MODE, key.secret, datagram)
                    .doFinal(message.duplicate(), datagram);
        } catch (GeneralSecurityException everyPlatformHasIt) {
            throw new IllegalStateException(everyPlatformHasIt);
        }
        return Optional.of(datagram.flip());
    }

    /** Whether the datagram's header marks it as encrypted. Verifies nothing. */
    static boolean isSealed(ByteBuffer datagram) {
        return datagram.remaining() >= HEADER_BYTES + TAG_BYTES
                && datagram.get(datagram.position() + Integer.BYTES) == FORMAT;
    }

    /** Decrypts a datagram; empty if its key is unknown, or it is altered, replayed or too old. */
    Optional<Opened> open(ByteBuffer sealed) {
        ByteBuffer datagram = sealed.slice();
        Inbound key = inbound.get(datagram.getInt(0));
        long counter = counter(datagram);
        if (key == null || !key.seen().isNew(counter)) return Optional.empty();
        var message = ByteBuffer.allocate(datagram.remaining() - HEADER_BYTES - TAG_BYTES);
        try {
            cipher(Cipher.DECRYPT_MODE, key.secret(), datagram)
                    .doFinal(datagram.position(HEADER_BYTES), message);
        } catch (AEADBadTagException _) {
            return Optional.empty();
        } catch (GeneralSecurityException everyPlatformHasIt) {
            throw new IllegalStateException(everyPlatformHasIt);
        }
        key.seen().add(counter);
        return Optional.of(new Opened(key.sender(), message.flip()));
    }

    private static long counter(ByteBuffer datagram) {
        return datagram.getLong(HEADER_BYTES - Long.BYTES);
    }

    private static Cipher cipher(int mode, SecretKey secret, ByteBuffer datagram)
            throws GeneralSecurityException {
        byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putLong(counter(datagram)).array();
        var cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, secret, new GCMParameterSpec(Byte.SIZE * TAG_BYTES, nonce));
        cipher.updateAAD(datagram.slice(0, HEADER_BYTES));
        return cipher;
    }
}
