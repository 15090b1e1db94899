package io.quorate.wire;

import java.util.OptionalInt;
import java.util.regex.Pattern;

/**
 * The parts of {@code host:port}, {@code 1.2.3.4:port} or {@code [::1]:port}. Splitting never
 * fails, and the caller decides which parts are valid. For example, a listener may have port 0 and
 * a name that gRPC cannot dial.
 *
 * @param host the host; a valid IPv6 address has its brackets removed
 * @param portText what follows the last colon; empty if there is no colon
 */
public record AddressSyntax(HostKind kind, String host, String portText) {

    /** The kind of host in an address. The host is the text before the last colon. */
    public enum HostKind {
        /** The host is empty, or there is no colon. */
        MISSING,
        IPV4,
        /** Digits and dots that are not a valid four-part IPv4 address. */
        INVALID_IPV4,
        /** An IPv6 address in brackets. A link-local one may name its network interface. */
        IPV6,
        /** Brackets around something that is not an IPv6 address. */
        INVALID_IPV6,
        /** A host that contains colons, like an IPv6 address, but is not in brackets. */
        UNBRACKETED_IPV6,
        /** Any host that is none of the other kinds. Its characters are not checked. */
        NAME
    }

    public static final int PORT_MAX = 65_535;

    private static final Pattern DIGITS_AND_DOTS = Pattern.compile("[0-9.]+");
    private static final Pattern SIX =
            Pattern.compile("(?<six>[0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*)(%[A-Za-z0-9]+)?");
    private static final Pattern PORT = Pattern.compile("[0-9]{1,9}");

    /** Splits an address into host and port. Does no DNS lookup. */
    public static AddressSyntax of(String text) {
        int colon = text.lastIndexOf(':');
        if (colon < 0) return new AddressSyntax(HostKind.MISSING, "", "");
        String host = text.substring(0, colon);
        HostKind kind = kindOf(host);
        String bare = kind == HostKind.IPV6 ? withoutBrackets(host) : host;
        return new AddressSyntax(kind, bare, text.substring(colon + 1));
    }

    private static HostKind kindOf(String host) {
        if (host.isEmpty()) return HostKind.MISSING;
        if (host.startsWith("[") && host.endsWith("]")) {
            var six = SIX.matcher(withoutBrackets(host));
            boolean isValid = six.matches() && isLiteral(six.group("six"));
            return isValid ? HostKind.IPV6 : HostKind.INVALID_IPV6;
        }
        if (host.indexOf(':') >= 0) return HostKind.UNBRACKETED_IPV6;
        if (!isNumeric(host)) return HostKind.NAME;
        boolean hasFour = host.chars().filter(c -> c == '.').count() == 3;
        return hasFour && isLiteral(host) ? HostKind.IPV4 : HostKind.INVALID_IPV4;
    }

    private static String withoutBrackets(String host) {
        return host.substring(1, host.length() - 1);
    }

    static boolean isNumeric(String host) {
        return DIGITS_AND_DOTS.matcher(host).matches();
    }

    private static boolean isLiteral(String host) {
        try {
            return !IpLiteral.parse(host).getHostAddress().isEmpty();
        } catch (IllegalArgumentException none) {
            return false;
        }
    }

    /** The port, if it is a number from 0 to 65,535. */
    public OptionalInt port() {
        if (!PORT.matcher(portText).matches()) return OptionalInt.empty();
        int port = Integer.parseInt(portText);
        return port <= PORT_MAX ? OptionalInt.of(port) : OptionalInt.empty();
    }
}
