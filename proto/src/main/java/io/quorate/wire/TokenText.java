package io.quorate.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;

import io.quorate.v1.SessionFloors;
import io.quorate.v1.SessionToken;

import java.util.Base64;

/** The text form of a session's token: a prefix, and the token's bytes in base64url. */
public final class TokenText {

    /** The prefix of a token's text, with the format's version. No binary token begins with it. */
    public static final String PREFIX = "q1.";

    /**
     * The prefix of a session token that covers any group other than group 1. Older clients reject
     * tokens with this prefix.
     */
    public static final String PREFIX_OF_GROUPS = "q2.";

    /** The longest text that is read; a token is far shorter. */
    private static final int LENGTH_MAX = 96 << 10;

    private TokenText() {}

    /** Whether these bytes are a token's text, and not its binary form. */
    public static boolean isText(ByteString token) {
        return hasPrefix(
                token.substring(0, Math.min(token.size(), PREFIX.length())).toStringUtf8());
    }

    /** The text form of a token that a member has made. */
    public static String encode(ByteString token) {
        SessionFloors floors;
        try {
            floors = SessionFloors.parseFrom(SessionToken.parseFrom(token).getFloors());
        } catch (InvalidProtocolBufferException malformed) {
            throw new IllegalArgumentException("it is no token", malformed);
        }
        boolean spansGroups =
                floors.getRingsCount() > 0
                        || floors.getGroupsList().stream().anyMatch(its -> its.getGroup() > 1);
        return (spansGroups ? PREFIX_OF_GROUPS : PREFIX)
                + Base64.getUrlEncoder().withoutPadding().encodeToString(token.toByteArray());
    }

    private static boolean hasPrefix(String text) {
        return text.startsWith(PREFIX) || text.startsWith(PREFIX_OF_GROUPS);
    }

    /**
     * Decodes a token's text to its binary form, ignoring surrounding white space.
     *
     * @throws IllegalArgumentException with the reason, if the text is not a token
     */
    public static ByteString decode(String text) {
        String trimmed = text.strip();
        if (!hasPrefix(trimmed)) {
            throw new IllegalArgumentException(
                    "it does not begin with " + PREFIX + " or " + PREFIX_OF_GROUPS);
        }
        if (trimmed.length() > LENGTH_MAX) throw new IllegalArgumentException("it is too long");
        try {
            return ByteString.copyFrom(
                    Base64.getUrlDecoder().decode(trimmed.substring(PREFIX.length())));
        } catch (IllegalArgumentException noBase64) {
            throw new IllegalArgumentException(
                    "it is not valid base64, or it is cut short", noBase64);
        }
    }
}
