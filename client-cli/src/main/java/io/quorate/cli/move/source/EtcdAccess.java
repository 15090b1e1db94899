package io.quorate.cli.move.source;

import io.quorate.client.HostPort;
import io.quorate.client.Tls;

import java.util.Optional;

/** The address of an etcd, and the TLS settings and credentials to connect to it. */
public record EtcdAccess(HostPort address, Optional<Tls> tls, Optional<User> user) {

    public record User(String name, String password) {

        @Override
        public String toString() {
            return name;
        }
    }
}
