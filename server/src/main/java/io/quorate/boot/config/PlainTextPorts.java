package io.quorate.boot.config;

import io.quorate.adapter.tls.Port;
import io.quorate.adapter.tls.TlsMode;
import io.quorate.wire.Address;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the ports that accept connections without TLS from other machines. */
public final class PlainTextPorts {

    private PlainTextPorts() {}

    /** The ports that accept connections without TLS on an address other than loopback. */
    public static List<Port> exposed(KvdConfig config) {
        return Arrays.stream(Port.values())
                .filter(port -> config.tls().mode(port) != TlsMode.ONLY)
                .filter(port -> !isLoopback(address(config, port)))
                .toList();
    }

    /** A warning for the operator, if any port accepts plain text beyond loopback. */
    public static Optional<String> warning(KvdConfig config) {
        List<Port> exposed = exposed(config);
        if (exposed.isEmpty()) return Optional.empty();
        String ports =
                exposed.stream()
                        .map(port -> port.word() + " " + address(config, port))
                        .collect(Collectors.joining(", "));
        String remedy =
                config.tls().directory().isEmpty()
                        ? "--tls-dir"
                        : exposed.stream()
                                .map(port -> port.flag() + " only")
                                .collect(Collectors.joining(", "));
        return Optional.of(
                "this node takes plain text beyond loopback (%s): others on the network can read"
                                .formatted(ports)
                        + " and change it. Set "
                        + remedy);
    }

    private static Address address(KvdConfig config, Port port) {
        return switch (port) {
            case CLIENT ->
                    Stream.concat(
                                    Stream.of(config.addresses().clientListen()),
                                    config.addresses().etcdListen().values().stream())
                            .filter(address -> !isLoopback(address))
                            .findFirst()
                            .orElse(config.addresses().clientListen());
            case PEER -> config.addresses().peerListen();
            case HTTP -> config.addresses().httpListen();
        };
    }

    private static boolean isLoopback(Address listen) {
        InetAddress resolved = listen.toSocketAddress().getAddress();
        return resolved != null && resolved.isLoopbackAddress();
    }
}
