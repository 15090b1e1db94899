package io.quorate.adapter.tls;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The settings of TLS. A port whose mode is not {@code OFF} has a directory.
 *
 * @param directory holds {@code tls.crt}, {@code tls.key} and {@code ca.crt}
 * @param httpDirectory holds another {@code tls.crt} and {@code tls.key} for the HTTP port
 * @param clientCa the CAs of users, if they are not those of {@code ca.crt}
 */
public record TlsSettings(
        Optional<Path> directory,
        Optional<Path> httpDirectory,
        Optional<Path> clientCa,
        TlsMode client,
        TlsMode peer,
        TlsMode http,
        ClientCerts clientCerts,
        CertNames certNames) {

    /** Whether a client that speaks TLS must show a certificate. */
    public enum ClientCerts {
        ASK,
        DEMAND
    }

    /** Which field of a certificate holds the user name. */
    public enum CertNames {
        URI,
        CN
    }

    public TlsMode mode(Port port) {
        return switch (port) {
            case CLIENT -> client;
            case PEER -> peer;
            case HTTP -> http;
        };
    }
}
