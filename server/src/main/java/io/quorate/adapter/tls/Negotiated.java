package io.quorate.adapter.tls;

import java.util.Optional;

/**
 * The event that tells the later handlers of a pipeline what the connection is. It comes once,
 * before the first byte. Until then they must write nothing, unless the port's mode is {@code OFF}.
 *
 * @param identity empty if the other end has shown no certificate
 */
public record Negotiated(Protocol protocol, boolean isEncrypted, Optional<Identity> identity) {

    static Negotiated plain(Protocol protocol) {
        return new Negotiated(protocol, false, Optional.empty());
    }
}
