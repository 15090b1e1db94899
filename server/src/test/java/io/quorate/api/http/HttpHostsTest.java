package io.quorate.api.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.boot.TestNodes;
import io.quorate.boot.config.KvdConfig;
import io.quorate.wire.Address;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;

/** The names by which plain HTTP may ask a node. */
@Tag("slow")
final class HttpHostsTest {

    @Test
    void bothPortsAnswerToTheNamesOfTheSettingAndToNoOthers(@TempDir Path directory)
            throws Exception {
        try (var nodes = new TestNodes(directory, 1)) {
            KvdConfig config = nodes.start(1, "--http-hosts=Store.example,other");
            nodes.awaitReady(1);
            Address console = config.addresses().httpListen();

            assertEquals(404, status(nodes.clientPort(1), "store.example:80", "/v1/kv/default/k"));
            assertEquals(403, status(nodes.clientPort(1), "evil.example", "/v1/kv/default/k"));
            assertEquals(200, status(console, "other", "/console/session"));
            assertEquals(403, status(console, "evil.example", "/console/session"));
        }
    }

    private static int status(Address to, String host, String path) throws IOException {
        try (var socket = new Socket(to.host(), to.port())) {
            String request = "GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return Integer.parseInt(
                    new String(socket.getInputStream().readNBytes(12), UTF_8).substring(9));
        }
    }
}
