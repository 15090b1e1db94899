package io.quorate.wire;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Pattern;

/**
 * The address of a listener. Servers, clients and settings all check addresses here. gRPC can dial
 * every address that passes. For any other, gRPC would throw when it makes a channel, perhaps on an
 * event loop. The check does not look names up: an unknown name fails later, like a failed
 * connection.
 *
 * @param host a DNS name, an IPv4 address, or an IPv6 address without brackets
 * @param port 1 to 65,535
 */
public record Address(String host, int port) {

    /** The highest possible port. */
    private static final int PORT_MAX = 65_535;

    /** The longest DNS name (RFC 1035, section 2.3.4) with brackets, colon and port. */
    private static final int CHARACTERS_MAX = 300;

    private static final Pattern DIGITS_AND_DOTS = Pattern.compile("[0-9.]+");
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9.-]+");

    /** An IPv6 address; a link-local one may name its network interface. */
    private static final Pattern SIX =
            Pattern.compile("(?<six>[0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*)(%[A-Za-z0-9]+)?");

    private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");

    /**
     * Reads {@code host:port}, {@code 1.2.3.4:port} or {@code [::1]:port}.
     *
     * @throws IllegalArgumentException if nobody can dial it; the message says why
     */
    public static Address parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon <= 0) throw unfit(text, "it is not host:port");
        if (text.length() > CHARACTERS_MAX) throw unfit(text, "it is too long");
        var address = new Address(host(text, text.substring(0, colon)), port(text, colon));
        if (!address.isSix() && !isHostOfUri(address)) {
            throw unfit(
                    text,
                    "a host name has letters, digits, '-' and '.', and its last part begins with a"
                            + " letter");
        }
        return address;
    }

    /** Whether {@link #parse} accepts the text. */
    public static boolean isFit(String text) {
        try {
            return parse(text).port() > 0;
        } catch (IllegalArgumentException unfit) {
            return false;
        }
    }

    private static String host(String text, String host) {
        if (host.startsWith("[") && host.endsWith("]")) {
            var six = SIX.matcher(host.substring(1, host.length() - 1));
            if (six.matches() && isLiteral(six.group("six"))) return six.group();
            throw unfit(text, "there is no IPv6 address in its brackets");
        }
        if (host.indexOf(':') >= 0) {
            throw unfit(text, "an IPv6 address stands in brackets: [::1]:7101");
        }
        if (DIGITS_AND_DOTS.matcher(host).matches()) {
            boolean hasFour = host.chars().filter(c -> c == '.').count() == 3;
            if (hasFour && isLiteral(host)) return host;
            throw unfit(text, "its host is neither an IPv4 address nor a name");
        }
        if (!NAME.matcher(host).matches()) throw unfit(text, "a host has no such character");
        return host;
    }

    private static int port(String text, int colon) {
        String digits = text.substring(colon + 1);
        int port = PORT.matcher(digits).matches() ? Integer.parseInt(digits) : 0;
        if (port < 1 || port > PORT_MAX) throw unfit(text, "a port is 1 to 65535");
        return port;
    }

    /** Whether the text is an IP address. Does no DNS lookup. */
    private static boolean isLiteral(String host) {
        try {
            return !IpLiteral.parse(host).getHostAddress().isEmpty();
        } catch (IllegalArgumentException none) {
            return false;
        }
    }

    /** gRPC reads a name as the authority of a URI, and throws if the URI has no host. */
    private static boolean isHostOfUri(Address address) {
        try {
            return new URI("//" + address).getHost() != null;
        } catch (URISyntaxException none) {
            return false;
        }
    }

    private static IllegalArgumentException unfit(String text, String why) {
        String shown = text.substring(0, Math.min(CHARACTERS_MAX, text.length()));
        return new IllegalArgumentException("'" + shown + "' is not an address: " + why);
    }

    /** Whether the host is an IPv6 address. */
    public boolean isSix() {
        return host.indexOf(':') >= 0;
    }

    /** Whether the host is an IP address that means the same on every machine. */
    public boolean isLiteral() {
        return isSix() ? host.indexOf('%') < 0 : DIGITS_AND_DOTS.matcher(host).matches();
    }

    /** Whether the address always means the machine that dials it. */
    public boolean isLoopback() {
        if (host.equals("localhost") || host.endsWith(".localhost")) return true;
        return isLiteral() && IpLiteral.parse(host).isLoopbackAddress();
    }

    /** The target for gRPC, which looks the name up again whenever a connection has failed. */
    public String target() {
        String authority = isSix() ? "%5B" + host.replace("%", "%25") + "%5D:" + port : toString();
        return "dns:///" + authority;
    }

    /** The text form, which {@link #parse} reads. */
    @Override
    public String toString() {
        return (isSix() ? "[" + host + "]" : host) + ":" + port;
    }
}
