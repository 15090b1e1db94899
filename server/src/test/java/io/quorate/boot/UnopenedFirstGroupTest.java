package io.quorate.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.adapter.rocks.StoreListener;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.storage.NodeStorage;
import io.quorate.core.NodeId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A member starts although the store of group 1, which holds the users, does not open. */
class UnopenedFirstGroupTest {

    @TempDir Path directory;

    @Test
    void onlyTheProbesAnswer() throws Exception {
        try (var nodes = new TestNodes(directory, 2)) {
            KvdConfig config = nodes.config(1);
            NodeStorage storage = NodeStorage.open(config, StoreListener.NONE);
            storage.directory().knownPeers().register(new NodeId("n2"), 7);
            storage.journal().close();
            storage.close();
            try (Stream<Path> all = Files.walk(config.node().dataDir())) {
                Path current = all.filter(its -> its.endsWith("CURRENT")).findAny().orElseThrow();
                Files.writeString(current, "damaged");
            }

            nodes.start(1);
            assertEquals(200, status(config, "/livez"));
            assertEquals(503, status(config, "/metrics"));
            assertEquals(401, status(config, "/console/events"));
        }
    }

    private static int status(KvdConfig config, String path) throws IOException {
        URI page = URI.create("http://" + config.addresses().httpListen() + path);
        var connection = (HttpURLConnection) page.toURL().openConnection(Proxy.NO_PROXY);
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }
}
