package io.quorate.cli.move.source;

import io.quorate.client.HostPort;
import io.quorate.client.Tls;

import java.util.Optional;

/** Where an etcd is, and what it demands of a client. */
public record EtcdAccess(HostPort address, Optional<Tls> tls, Optional<User> user) {

    /** One of etcd's users. */
    public record User(String name, String password) {

        @Override
        public String toString() {
            return name;
        }
    }
}
