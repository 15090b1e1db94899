package io.quorate.client.internal.net;

import io.quorate.wire.Address;
import io.quorate.wire.IpLiteral;

import java.util.regex.Pattern;

/** Parses the address of an endpoint. */
public final class EndpointAddress {

    private static final Pattern NUMERIC = Pattern.compile("[0-9.]+");

    private EndpointAddress() {}

    /**
     * Reads an address that the client can connect to. Like other tools, it accepts a short IPv4
     * address such as 127.1, and writes it in full, because addresses identify members.
     *
     * @throws IllegalArgumentException if nobody can dial it; the message says why
     */
    public static Address parse(String text) {
        int colon = text.lastIndexOf(':');
        boolean isNumeric = colon > 0 && NUMERIC.matcher(text.substring(0, colon)).matches();
        return Address.parse(isNumeric ? whole(text, colon) : text);
    }

    private static String whole(String text, int colon) {
        try {
            String host = IpLiteral.parse(text.substring(0, colon)).getHostAddress();
            return host + text.substring(colon);
        } catch (IllegalArgumentException none) {
            return text;
        }
    }
}
