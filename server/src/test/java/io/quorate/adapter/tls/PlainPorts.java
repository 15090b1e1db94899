package io.quorate.adapter.tls;

import java.util.Optional;

/** Ports without TLS. */
public final class PlainPorts {

    private PlainPorts() {}

    public static TlsPort of(Port port) {
        return new TlsPort(
                port,
                TlsMode.OFF,
                TlsSettings.ClientCerts.ASK,
                Optional.empty(),
                PendingHandshakes.TIMEOUT);
    }
}
