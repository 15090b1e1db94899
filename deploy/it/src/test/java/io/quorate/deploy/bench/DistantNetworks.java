package io.quorate.deploy.bench;

import io.quorate.deploy.harness.Polling;
import io.quorate.deploy.harness.SystemCommands;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Two network namespaces with a link between them, whose delay can change. This machine reaches
 * both without a delay. Needs root, and Debian's vde-switch and vde-wirefilter.
 */
final class DistantNetworks {
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    /** Set apart for tests of networks, so that nobody is there (RFC 2544, appendix C.2.2). */
    private static final String NETWORK = "198.19." + ProcessHandle.current().pid() % 254 + ".";

    final Side east = new Side("e", 1);
    final Side west = new Side("w", 5);
    private final Path control;

    /** They end with the JVM. */
    DistantNetworks(Path directory) throws IOException {
        control = directory.resolve("control");
        Path hub = directory.resolve("hub");
        east.start("vde_switch --hub --tap far --sock " + hub);
        await(hub.resolve("ctl"));
        west.start("wirefilter -v " + hub + ":tap://far -M " + control);
        await(control);
        east.routeTo(west);
        west.routeTo(east);
    }

    private static void await(Path socket) {
        Scenario.check(
                Polling.within(DEADLINE, () -> Files.exists(socket)),
                "run: apt-get install vde-switch vde-wirefilter");
    }

    void setRoundTrip(int millis) throws IOException {
        try (var channel = SocketChannel.open(UnixDomainSocketAddress.of(control))) {
            channel.write(StandardCharsets.US_ASCII.encode("delay " + millis / 2 + "\n"));
            var responses =
                    new BufferedReader(Channels.newReader(channel, StandardCharsets.US_ASCII));
            boolean isSet = responses.lines().anyMatch(line -> line.contains("1000 Success"));
            Scenario.check(isSet, "the link has not taken the delay");
        }
    }

    /** The bytes that have crossed the link in both directions, with all their headers. */
    long bytes() {
        String statistics = "/sys/class/net/far/statistics/";
        return SystemCommands.run(
                        east.command("cat " + statistics + "tx_bytes " + statistics + "rx_bytes"))
                .lines()
                .mapToLong(Long::parseLong)
                .sum();
    }

    /** One namespace. */
    static final class Side {
        private final String name;
        final String address;

        private Side(String suffix, int firstAddress) {
            name = "q" + ProcessHandle.current().pid() + suffix;
            address = NETWORK + (firstAddress + 1);
            ip("netns add " + name);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> ip("netns delete " + name)));
            ip("link add " + name + " type veth peer name near netns " + name);
            ip("address add " + NETWORK + firstAddress + "/30 dev " + name);
            ip("link set " + name + " up");
            ipInside("address add " + address + "/30 dev near");
            ipInside("link set near up");
            ipInside("link set lo up");
        }

        private void routeTo(Side other) {
            ipInside("link set far up");
            ipInside("route add " + other.address + " dev far src " + address);
        }

        private void ipInside(String words) {
            ip("-netns " + name + " " + words);
        }

        private static void ip(String words) {
            SystemCommands.run(("ip " + words).split(" "));
        }

        /** The command that runs these words in the namespace. */
        List<String> command(String words) {
            return List.of(("ip netns exec " + name + " " + words).split(" "));
        }

        /** The program goes on while its input is open. */
        private void start(String words) throws IOException {
            new ProcessBuilder(command(words))
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
        }
    }
}
