package io.quorate.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The TCP proxy between the nodes of {@code playground.sh --relay}. It simulates network partitions
 * without root privileges. For example, the link between n1 and n3 is down while a file named
 * {@code 1-3} exists in the control directory.
 *
 * <p>The arguments are that directory and the nodes' peer ports. The relay listens on each port of
 * 127.0.0.1, and forwards to the same port of 127.0.0.2. It carries no UDP, so the members probe
 * each other over TCP.
 */
final class PlaygroundRelay {

    /** Matches the node ids in the encoded {@code Hello} that opens a link between nodes. */
    private static final Pattern HELLO = Pattern.compile("\\x1a\\x02n(\\d)\\x22\\x02n(\\d)");

    /**
     * How many bytes at the start of a connection to search for the {@code Hello} message, which
     * names the nodes at both ends. If the relay finds no such message, simulated partitions never
     * cut the connection.
     */
    private static final int OPENING_BYTES_MAX = 4096;

    private static final int BUFFER_BYTES = 64 * 1024;

    private final Path cuts;
    private final Socket caller;

    /**
     * The control file for the link between this connection's two nodes. While that file exists,
     * the relay cuts the link, to simulate a network partition. This field is empty until the relay
     * knows the two nodes. Both threads that copy bytes, one for each direction, use it.
     */
    private volatile Optional<Path> cut = Optional.empty();

    private PlaygroundRelay(Path cuts, Socket caller) {
        this.cuts = cuts;
        this.caller = caller;
    }

    public static void main(String[] arguments) throws IOException {
        Path cuts = Path.of(arguments[0]);
        for (int i = 1; i < arguments.length; i++) {
            int port = Integer.parseInt(arguments[i]);
            var listener = new ServerSocket(port, 0, InetAddress.ofLiteral("127.0.0.1"));
            Thread.ofPlatform().name("relay-" + port).start(() -> accept(listener, cuts));
        }
    }

    private static void accept(ServerSocket listener, Path cuts) {
        try (listener) {
            while (true) {
                Thread.startVirtualThread(new PlaygroundRelay(cuts, listener.accept())::serve);
            }
        } catch (IOException cannotAccept) {
            throw new UncheckedIOException(cannotAccept);
        }
    }

    private void serve() {
        try (caller;
                var node = new Socket(InetAddress.ofLiteral("127.0.0.2"), caller.getLocalPort())) {
            Thread.startVirtualThread(() -> forward(node, caller));
            forward(caller, node);
        } catch (IOException nodeIsDown) {
            // Nothing to report: the node that connected sees its connection close.
        }
    }

    /**
     * Copies bytes in one direction. Closes both sockets when either connection ends, or when the
     * simulated partition cuts the link.
     */
    private void forward(Socket from, Socket to) {
        var opening = new StringBuilder();
        byte[] buffer = new byte[BUFFER_BYTES];
        try (from;
                to) {
            to.setTcpNoDelay(true);
            while (true) {
                int count = from.getInputStream().read(buffer);
                if (count < 0) return;
                if (cut.isEmpty() && opening.length() < OPENING_BYTES_MAX) {
                    findLink(opening.append(new String(buffer, 0, count, ISO_8859_1)));
                }
                if (cut.filter(Files::exists).isPresent()) return;
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException closed) {
            // A node, or the thread for the opposite direction, has closed the connection.
        }
    }

    private void findLink(CharSequence opening) {
        var hello = HELLO.matcher(opening);
        if (hello.find()) cut = Optional.of(cuts.resolve(hello.group(1) + "-" + hello.group(2)));
    }
}
