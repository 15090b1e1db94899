package io.quorate.api.console;

import io.grpc.Metadata;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The header with which a node's console tells the same node for which address it calls. So wrong
 * passwords slow that address, and the audit log names it. The header begins with a secret that
 * only this process knows, so no client can choose its address. Safe to share between threads.
 */
public final class BrowserHeader {

    private static final Metadata.Key<String> KEY =
            Metadata.Key.of("quorate-browser", Metadata.ASCII_STRING_MARSHALLER);

    private static final int SECRET_BYTES = 32;

    private final String secret;

    public BrowserHeader() {
        byte[] drawn = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(drawn);
        secret = HexFormat.of().formatHex(drawn);
    }

    void addTo(Metadata headers, String address) {
        headers.put(KEY, secret + address);
    }

    /** The browser's IP address, if this node's console makes the call. */
    public Optional<String> address(Metadata headers) {
        String text = headers.get(KEY);
        if (text == null || text.length() <= secret.length()) return Optional.empty();
        return MessageDigest.isEqual(bytes(secret), bytes(text.substring(0, secret.length())))
                ? Optional.of(text.substring(secret.length()))
                : Optional.empty();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
