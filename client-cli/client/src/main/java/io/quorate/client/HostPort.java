package io.quorate.client;

import io.quorate.client.internal.net.EndpointAddress;
import io.quorate.wire.Address;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An address of a listener. The host is a name or an IP address, in brackets for IPv6. The port is
 * 1 to 65,535.
 */
public record HostPort(String host, int port) {

    /**
     * Reads {@code host:port} or {@code [ipv6]:port}.
     *
     * @throws IllegalArgumentException if it is neither; the message says why
     */
    public static HostPort parse(String text) {
        Address address = EndpointAddress.parse(text);
        return new HostPort(text.substring(0, text.lastIndexOf(':')), address.port());
    }

    /** Splits comma-separated addresses. Throws {@code IllegalArgumentException} for a bad one. */
    static List<String> checked(List<String> addresses) {
        List<String> each =
                addresses.stream()
                        .flatMap(several -> Stream.of(several.split(",")))
                        .map(String::strip)
                        .collect(Collectors.toUnmodifiableList());
        each.forEach(HostPort::parse);
        return each;
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
