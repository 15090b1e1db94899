package io.quorate.adapter.http;

import java.net.InetAddress;
import java.util.Optional;

/**
 * Who sends a request while users are on.
 *
 * @param secret a token or an API key
 */
public record Visitor(InetAddress address, boolean isEncrypted, Optional<String> secret) {

    /** Whether others on the network could read what it sends. */
    boolean isOverheard() {
        return !isEncrypted && !address.isLoopbackAddress();
    }

    /** Names no secret, because it may reach a log. */
    @Override
    public String toString() {
        return address.getHostAddress();
    }
}
