package io.quorate.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Clients without calls, which speak HTTP/2 themselves. */
@Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class KeepAliveTest {

    private static final Duration LONG = Duration.ofHours(1);
    private static final Duration SHORT = Duration.ofMillis(50);
    private static final Duration SHORTEST = Duration.ofNanos(1);

    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int WINDOW = 8;
    private static final int ACK = 1;

    private static Server start(KeepAlive keepAlive) throws IOException {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        return keepAlive.applyTo(NettyServerBuilder.forAddress(address)).build().start();
    }

    /** A connection that has said hello, and says no more unless it is told to. */
    private static final class Client implements AutoCloseable {
        private final Socket socket;
        private final DataInputStream in;

        Client(Server server) throws IOException {
            socket = new Socket(InetAddress.getLoopbackAddress(), server.getPort());
            in = new DataInputStream(socket.getInputStream());
            socket.getOutputStream().write(PREFACE.getBytes(StandardCharsets.US_ASCII));
            send(SETTINGS, 0);
        }

        private void send(int type, int bytes) throws IOException {
            var frame = ByteBuffer.allocate(9 + bytes).putInt(bytes << 8 | type);
            socket.getOutputStream().write(frame.array());
        }

        /** Pings the server. */
        void ping() throws IOException {
            send(PING, Long.BYTES);
        }

        /** The type and the flags of the next frame that is no setting; -1 at the end. */
        int next() throws IOException {
            while (true) {
                int lengthAndType = in.read() < 0 ? -1 : in.readUnsignedShort() << 8 | in.read();
                if (lengthAndType < 0) return -1;
                int flags = in.readUnsignedByte();
                in.skipNBytes(Integer.BYTES + (lengthAndType >> 8));
                int type = lengthAndType & 0xFF;
                if (type != SETTINGS && type != WINDOW) return type << 8 | flags;
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    @Test
    void aClientMayPingRepeatedlyWithoutACall() throws IOException {
        Server server = start(new KeepAlive(LONG, LONG, SHORTEST));
        try (var client = new Client(server)) {
            for (int i = 0; i < 10; i++) {
                client.ping();
                assertEquals(PING << 8 | ACK, client.next());
            }
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void theConnectionOfAClientThatHasVanishedIsClosed() throws IOException {
        Server server = start(new KeepAlive(SHORT, SHORT, SHORTEST));
        try (var client = new Client(server)) {
            assertEquals(PING << 8, client.next());
            while (client.next() >= 0) {}
        } finally {
            server.shutdownNow();
        }
    }

    /** The Java client pings every 10 s, and so does a member that forwards calls. */
    @Test
    void thePingIntervalOfClientsIsPermitted() {
        assertTrue(KeepAlive.DEFAULT.pingIntervalMin().compareTo(Duration.ofSeconds(10)) < 0);
    }
}
