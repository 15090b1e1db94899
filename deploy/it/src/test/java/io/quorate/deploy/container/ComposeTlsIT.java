package io.quorate.deploy.container;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.InProcessKvctl;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The cluster of {@code deploy/compose/tls.yml}. */
@WithDocker
@Timeout(600)
class ComposeTlsIT {

    @Test
    void servesWhoHasACertificateInsideAndOnTheHost() {
        String root = Distribution.freshDirectory("compose-tls").resolve("root").toString();
        try (var cluster = ComposeCluster.withTls("tls")) {
            cluster.kvctl("n1", "put", "greeting", "hello");
            cluster.compose("up", "--no-build", "--exit-code-from", "certificates", "certificates")
                    .orFail();
            Docker.run("cp", cluster.container("n1") + ":/etc/quorate/root", root).orFail();
            for (String node : cluster.nodes()) {
                var read =
                        InProcessKvctl.kvctl(
                                cluster.endpoint(node), "get", "greeting", "--tls-dir", root);
                assertEquals("hello\n", read.expect(0).text());
            }
            InProcessKvctl.kvctl(cluster.endpoints(), "get", "greeting", "--timeout", "1s")
                    .expect(3);
        }
    }
}
