package io.quorate.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;

import java.nio.ByteBuffer;
import java.util.Base64;

/**
 * A fencing token, which proves that a client holds a lock: the lock's key, and the revision that
 * created that key. Quorate checks it on writes made with {@link RequestOptions#withFence}. Other
 * systems can compare {@link #createRevision}, which is higher for each later holder. Its text is
 * letters, digits, {@code -}, {@code _} and {@code .}, on one line.
 *
 * @param keyspace the keyspace of the key; empty: the default one
 * @param createRevision at least 1
 */
public record Fence(String keyspace, Bytes key, long createRevision) {

    /** The prefix of the text form: "f" for fence, and the format's version. */
    private static final String PREFIX = "f1.";

    /** The longest text form that is parsed; enough for a fence with the longest key. */
    private static final int TEXT_MAX = 16 << 10;

    public Fence {
        if (createRevision < 1) throw new IllegalArgumentException("revision " + createRevision);
    }

    static Fence of(io.quorate.v1.Fence message) {
        return new Fence(
                message.getKeyspace(), Bytes.of(message.getKey()), message.getCreateRevision());
    }

    io.quorate.v1.Fence message() {
        return io.quorate.v1.Fence.newBuilder()
                .setKeyspace(keyspace)
                .setKey(key.byteString())
                .setCreateRevision(createRevision)
                .build();
    }

    /**
     * Parses a fence from its text form.
     *
     * @throws IllegalArgumentException if the text is not a fence, or was truncated or altered
     */
    public static Fence parse(String text) {
        String trimmed = text.strip();
        if (!trimmed.startsWith(PREFIX)) throw mangled("it does not begin with " + PREFIX);
        if (trimmed.length() > TEXT_MAX) throw mangled("it is too long");
        byte[] sealed = decoded(trimmed.substring(PREFIX.length()));
        if (sealed.length < Integer.BYTES) throw mangled("it is cut short");
        var message = ByteString.copyFrom(sealed, Integer.BYTES, sealed.length - Integer.BYTES);
        if (!ByteString.copyFrom(sealed, 0, Integer.BYTES).equals(checksum(message))) {
            throw mangled("its checksum does not match");
        }
        try {
            return of(io.quorate.v1.Fence.parseFrom(message));
        } catch (InvalidProtocolBufferException cut) {
            throw mangled("it is cut short");
        }
    }

    private static byte[] decoded(String encoded) {
        try {
            return Base64.getUrlDecoder().decode(encoded);
        } catch (IllegalArgumentException noBase64) {
            throw mangled("it is not valid base64, or it is cut short");
        }
    }

    private static IllegalArgumentException mangled(String why) {
        return new IllegalArgumentException("this is no fence: " + why);
    }

    private static ByteString checksum(ByteString message) {
        return ByteString.copyFrom(
                ByteBuffer.allocate(Integer.BYTES).putInt(Token.crc(message)).array());
    }

    /** The text form. */
    @Override
    public String toString() {
        ByteString message = message().toByteString();
        byte[] sealed = checksum(message).concat(message).toByteArray();
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(sealed);
    }
}
