package io.quorate.client;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;

import java.util.Optional;

/** The TLS settings, if any, of all of a client's connections. */
record ChannelSecurity(Optional<Tls> tls) {

    static final ChannelSecurity NONE = new ChannelSecurity(Optional.empty());

    boolean isEncrypted() {
        return tls.isPresent();
    }

    ChannelCredentials channelCredentials() {
        return tls.map(Tls::channelCredentials).orElseGet(InsecureChannelCredentials::create);
    }
}
