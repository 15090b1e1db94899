package io.quorate.adapter.http;

import java.net.InetAddress;
import java.util.Optional;

/** An HTTP request's sender, as access control sees it. The secret is a token or an API key. */
public record Visitor(InetAddress address, boolean isEncrypted, Optional<String> secret) {

    /** Whether the request could be eavesdropped on: neither encrypted nor over loopback. */
    boolean isOverheard() {
        return !isEncrypted && !address.isLoopbackAddress();
    }

    /** Omits the secret, because the result may be logged. */
    @Override
    public String toString() {
        return address.getHostAddress();
    }
}
