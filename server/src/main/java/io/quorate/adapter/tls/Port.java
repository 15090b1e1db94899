package io.quorate.adapter.tls;

import java.util.List;
import java.util.Locale;

public enum Port {
    /** The client port. It speaks HTTP/2 if the client offers that by ALPN, and else HTTP/1.1. */
    CLIENT,
    PEER,
    HTTP;

    /** The port's ALPN protocols, in order of preference. The first is also the default. */
    List<Protocol> protocols() {
        return switch (this) {
            case CLIENT -> List.of(Protocol.HTTP_1, Protocol.HTTP_2);
            case PEER -> List.of(Protocol.HTTP_2);
            case HTTP -> List.of(Protocol.HTTP_1);
        };
    }

    /** The port's name in flags, metrics and messages. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The flag that sets the port's {@link TlsMode}, such as {@code --peer-tls}. */
    public String flag() {
        return "--" + word() + "-tls";
    }
}
