package io.quorate.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.quorate.client.Bytes;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.RequestOptions;
import io.quorate.client.core.Reason;
import io.quorate.process.ConcurrentCallers.ReadMode;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** A server that may open few files, and clients that never close a connection. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(300)
@Tag("slow")
class FileDescriptorLimitTest {

    private static final int FILES = 300;
    private static final Bytes KEY = Bytes.utf8("k");
    private static final int PUTS = 100;
    private static final ByteString VALUE = ByteString.copyFrom(new byte[500_000]);

    private ServerProcess idleServer;
    private Socket silentStranger;
    private Socket silentClient;

    /** A server bears silence for 50 s. They pass while the other tests run. */
    @BeforeAll
    void fallSilent(@TempDir Path directory) throws IOException {
        idleServer = new ServerProcess(directory, FILES);
        silentStranger = silent(idleServer.peerPort());
        silentClient = silent(idleServer.clientPort());
    }

    @AfterAll
    void stop() throws IOException {
        try (var _ = idleServer;
                var _ = silentStranger;
                var _ = silentClient) {}
    }

    /** Enough is written for some flushes and a compaction, each of which opens files. */
    @Test
    void connectionsThatNobodyClosesLeaveFilesToTheStore(@TempDir Path directory)
            throws IOException {
        List<Socket> left = new ArrayList<>();
        try (var server = new ServerProcess(directory, FILES, "--store-memtable-size", "8MiB");
                var writer = new ConcurrentCallers(server.clientAddress(), 1)) {
            put(server, writer, 0);
            for (int i = 0; i < FILES; i++) {
                left.add(new Socket(InetAddress.getLoopbackAddress(), server.clientPort()));
                left.add(new Socket(InetAddress.getLoopbackAddress(), server.httpPort()));
            }
            for (int i = 1; i < PUTS; i++) put(server, writer, i);
            assertEquals(Set.of("OK"), writer.outcomes().keySet());
            for (Socket one : left) one.close();
            server.await(
                    "has refused some",
                    () -> server.metric("quorate_server_connections_refused_total") > 0);
            assertTrue(server.metric("process_open_fds") < FILES);
        }
    }

    @Test
    void groupsBeyondTheLimitsAreRefusedAndAMemberThatHasThemStartsAndLosesNothing(
            @TempDir Path directory) {
        try (var server = new ServerProcess(directory, 400)) {
            int made = 0;
            try (var client = client(server)) {
                server.await("taking groups", () -> creates(client, "k0"));
                do client.keyspace("k" + made).put(KEY, KEY);
                while (creates(client, "k" + ++made));
                var refusal = assertThrows(KvException.class, () -> create(client, "more"));
                assertEquals(Reason.KEYSPACE_FULL, refusal.reason());
                assertTrue(refusal.getMessage().contains("ulimit -n"), refusal::getMessage);
            }
            assertEquals(8, made);

            server.restart(FILES);
            assertTrue(server.log().contains("cannot open group 9 of keyspace k7"), server::log);
            server.await("ready", () -> server.log().contains("caught up in every group"));
            try (var client = client(server)) {
                client.keyspaces().delete("k1");
                client.keyspace("k0").put(KEY, KEY);
            }

            server.restart(400);
            try (var client = client(server)) {
                assertTrue(client.keyspace("k7").get(KEY).kv().isPresent());
                assertTrue(creates(client, "more"));
            }

            server.restart(4_096, 48);
            try (var client = client(server)) {
                client.keyspace("more").put(KEY, KEY);
                var refusal = assertThrows(KvException.class, () -> create(client, "most"));
                assertEquals(Reason.KEYSPACE_FULL, refusal.reason());
                assertTrue(refusal.getMessage().contains("raise -Xmx"), refusal::getMessage);
            }
        }
    }

    private static KvClient client(ServerProcess server) {
        var options = RequestOptions.defaults().withTimeout(Duration.ofSeconds(60));
        return KvClient.builder()
                .endpoints(List.of(server.clientAddress()))
                .options(options)
                .build();
    }

    private static void create(KvClient client, String name) {
        client.keyspaces().createInNewGroup(name, KeyspaceLimits.NONE);
    }

    private static boolean creates(KvClient client, String name) {
        try {
            create(client, name);
            return true;
        } catch (KvException refused) {
            return false;
        }
    }

    /**
     * One speaks to the wrong port, the other is gone without a word: neither responds to a ping.
     */
    @Test
    @Order(Integer.MAX_VALUE)
    void unresponsiveClientsLoseTheirConnections() throws IOException {
        assertEnds(silentStranger);
        assertEnds(silentClient);
    }

    /** A connection on which HTTP/2 was begun, and nothing is said after that. */
    private static Socket silent(int port) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(100_000);
        socket.getOutputStream()
                .write(
                        "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"
                                .getBytes(StandardCharsets.ISO_8859_1));
        return socket;
    }

    private static void assertEnds(Socket silent) throws IOException {
        long said = silent.getInputStream().transferTo(OutputStream.nullOutputStream());
        assertTrue(said > 0, "it was taken, and ended after a while");
    }

    private static void put(ServerProcess server, ConcurrentCallers writer, int number) {
        writer.call(
                1,
                ReadMode.READS,
                KvGrpc.getPutMethod(),
                _ ->
                        PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8("k" + number))
                                .setValue(VALUE)
                                .build());
        server.await("written", () -> writer.ended() == number + 1);
    }
}
