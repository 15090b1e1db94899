package io.quorate.adapter.tls;

import java.util.Optional;

/**
 * The Netty event that tells later handlers a connection's protocol, encryption and peer. It fires
 * once, before they receive any data. Those handlers must not write before this event, unless the
 * port's TLS mode is {@code OFF}.
 *
 * @param identity empty if the peer presented no certificate
 */
public record Negotiated(Protocol protocol, boolean isEncrypted, Optional<Identity> identity) {

    static Negotiated plain(Protocol protocol) {
        return new Negotiated(protocol, false, Optional.empty());
    }
}
