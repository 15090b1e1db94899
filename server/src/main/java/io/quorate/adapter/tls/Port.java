package io.quorate.adapter.tls;

import java.util.Locale;

/** The TCP ports of a node. */
public enum Port {
    CLIENT,
    PEER,
    HTTP;

    /** Its name in flags, metrics and messages. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The flag that sets its {@link TlsMode}. */
    public String flag() {
        return "--" + word() + "-tls";
    }
}
