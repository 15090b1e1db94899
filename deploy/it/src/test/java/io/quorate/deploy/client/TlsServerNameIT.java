package io.quorate.deploy.client;

import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.WithTls;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.util.List;

/** Only a process of its own can make the JDK ignore the server name that a client sends. */
@Timeout(240)
@WithTls
class TlsServerNameIT {

    /** Node's gRPC sends an address as that name, and Compose's names have underscores. */
    @Test
    void aMemberTakesAnyServerName() throws IOException {
        String openssl = RequiredTools.find("openssl", "openssl").toString();
        try (var cluster = LocalCluster.started("tls-server-name", 1)) {
            for (String name : List.of("::1", "shop_store_1")) {
                Process client =
                        new ProcessBuilder(
                                        openssl,
                                        "s_client",
                                        "-connect",
                                        cluster.endpoints(),
                                        "-alpn",
                                        "h2",
                                        "-servername",
                                        name)
                                .redirectErrorStream(true)
                                .start();
                client.getOutputStream().close();
                String said = new String(client.getInputStream().readAllBytes(), ISO_8859_1);
                assertTrue(said.contains("ALPN protocol: h2"), said);
            }
        }
    }
}
