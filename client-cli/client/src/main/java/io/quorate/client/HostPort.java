package io.quorate.client;

import io.quorate.client.internal.net.EndpointAddress;
import io.quorate.wire.Address;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An address of a listener.
 *
 * @param host a name, or an IP address; an IPv6 address stands in brackets
 * @param port 1 to 65,535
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

    /**
     * The addresses in a list of strings, each of which may hold several with commas between them.
     *
     * @throws IllegalArgumentException if one of them is not an address
     */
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
