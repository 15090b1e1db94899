package io.quorate.wire;

import java.net.InetSocketAddress;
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
 * @param port 1 to 65,535; or 0 for a listener whose port the system chooses, which {@link #parse}
 *     refuses
 */
public record Address(String host, int port) {

    private static final int PORT_DIGITS_MAX = 5;

    /** The length limit: ample for a DNS name (RFC 1035, 2.3.4), brackets, colon and port. */
    private static final int CHARACTERS_MAX = 300;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9.-]+");

    /**
     * Reads {@code host:port}, {@code 1.2.3.4:port} or {@code [::1]:port}.
     *
     * @throws IllegalArgumentException if nobody can dial it; the message says why
     */
    public static Address parse(String text) {
        AddressSyntax syntax = AddressSyntax.of(text);
        if (syntax.kind() != AddressSyntax.HostKind.MISSING && text.length() > CHARACTERS_MAX) {
            throw invalid(text, "it is too long");
        }
        var address = new Address(host(text, syntax), port(text, syntax));
        if (!address.isSix() && !isHostOfUri(address)) {
            throw invalid(
                    text,
                    "a host name has letters, digits, '-' and '.', and its last part begins with a"
                            + " letter");
        }
        return address;
    }

    /** Whether {@link #parse} accepts the text. */
    public static boolean isValid(String text) {
        try {
            return parse(text).port() > 0;
        } catch (IllegalArgumentException invalid) {
            return false;
        }
    }

    private static String host(String text, AddressSyntax syntax) {
        return switch (syntax.kind()) {
            case IPV4, IPV6 -> syntax.host();
            case NAME -> {
                if (NAME.matcher(syntax.host()).matches()) yield syntax.host();
                throw invalid(text, "a host has no such character");
            }
            case MISSING -> throw invalid(text, "it is not host:port");
            case INVALID_IPV4 ->
                    throw invalid(text, "its host is neither an IPv4 address nor a name");
            case INVALID_IPV6 -> throw invalid(text, "there is no IPv6 address in its brackets");
            case UNBRACKETED_IPV6 ->
                    throw invalid(text, "an IPv6 address stands in brackets: [::1]:7101");
        };
    }

    private static int port(String text, AddressSyntax syntax) {
        int port = syntax.port().orElse(0);
        if (port > 0 && syntax.portText().length() <= PORT_DIGITS_MAX) return port;
        throw invalid(text, "a port is 1 to 65535");
    }

    /** Whether the name is a valid URI host. gRPC parses it as one, and throws if it is not. */
    private static boolean isHostOfUri(Address address) {
        try {
            return new URI("//" + address).getHost() != null;
        } catch (URISyntaxException none) {
            return false;
        }
    }

    private static IllegalArgumentException invalid(String text, String why) {
        String shown = text.substring(0, Math.min(CHARACTERS_MAX, text.length()));
        return new IllegalArgumentException("'" + shown + "' is not an address: " + why);
    }

    public boolean isSix() {
        return host.indexOf(':') >= 0;
    }

    /** Whether the host is an IP address, not a name, and has no IPv6 zone such as %eth0. */
    public boolean isLiteral() {
        return isSix() ? host.indexOf('%') < 0 : AddressSyntax.isNumeric(host);
    }

    /** Whether the address always means the machine that dials it. */
    public boolean isLoopback() {
        if (host.equals("localhost") || host.endsWith(".localhost")) return true;
        return isLiteral() && IpLiteral.parse(host).isLoopbackAddress();
    }

    /** Whether the host is 0.0.0.0 or ::, which a listener can bind but a client cannot dial. */
    public boolean isWildcard() {
        return host.equals("0.0.0.0") || canonicalHost().equals("0:0:0:0:0:0:0:0");
    }

    /** A copy with another host and the same port. */
    public Address withHost(String another) {
        return new Address(another, port);
    }

    /** Whether the two addresses conflict, so that only one of them can be listened on. */
    public boolean collidesWith(Address other) {
        if (port != other.port || port == 0) return false;
        return isWildcard() || other.isWildcard() || canonical().equals(other.canonical());
    }

    /**
     * The normalized text, equal for all spellings of one address, {@code localhost} included. Does
     * no DNS lookup. A cluster's id is computed from this text, so its format must never change.
     */
    public String canonical() {
        return canonicalHost() + ":" + port;
    }

    private String canonicalHost() {
        if (host.equals("localhost")) return "127.0.0.1";
        return isSix() && isLiteral() ? IpLiteral.parse(host).getHostAddress() : host;
    }

    /** Resolves the address for binding or connecting. An unknown name stays unresolved. */
    public InetSocketAddress toSocketAddress() {
        return new InetSocketAddress(host, port);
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
