package io.quorate.adapter.tls;

import java.util.Optional;

/** Ports and connections without TLS. */
public final class PlainPorts {

    public static final TlsDialler DIALLER = new TlsDialler(TlsMode.OFF, Optional.empty());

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
