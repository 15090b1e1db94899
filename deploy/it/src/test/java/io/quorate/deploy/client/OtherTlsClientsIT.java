package io.quorate.deploy.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdProcess;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.Prometheus;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.SystemCommands;
import io.quorate.deploy.harness.TestCertificates;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** grpcurl, curl, Prometheus and the packaged kvctl, against a node that speaks only TLS. */
@Timeout(300)
class OtherTlsClientsIT {

    private static final Path FILES = Distribution.freshDirectory("other-tls-clients");
    private static final Path CERTIFICATES = FILES.resolve("certs");
    private static final Path CA = CERTIFICATES.resolve("ca.crt");
    private static final Path USER = CERTIFICATES.resolve("root");
    private static final Path CERTIFICATE = USER.resolve("tls.crt");
    private static final Path KEY = USER.resolve("tls.key");

    @AutoClose private static KvdProcess node;

    @BeforeAll
    static void start() {
        ProgramResult.run("kvctl", "cert", "dev", CERTIFICATES.toString(), "n1=127.0.0.1")
                .expect(0);
        node =
                new KvdProcess(
                        "n1",
                        FILES,
                        "--tls-dir=" + CERTIFICATES.resolve("n1"),
                        "--client-certs=demand");
        node.start(node.member());
        node.awaitReady();
    }

    private static List<String> words(String line) {
        return List.of(line.split(" "));
    }

    private static ProgramResult kvctl(String line) {
        String all = line + " --endpoints " + node.clientAddress();
        return ProgramResult.run("kvctl", all.split(" "));
    }

    @Test
    void grpcurlWritesOnlyWithACertificate() {
        Path grpcurl = RequiredTools.findFromConda("grpcurl");
        Path protos = Distribution.home().resolve("proto/src/main/protobuf");
        String call =
                " -connect-timeout 60 -import-path %s -proto quorate/v1/kv.proto -d %s %s %s"
                        .formatted(
                                protos,
                                "{\"key\":\"aw==\",\"value\":\"dg==\"}",
                                node.clientAddress(),
                                "quorate.v1.Kv/Put");
        String trusting = grpcurl + " -cacert " + CA;

        assertFalse(SystemCommands.succeeds(words(trusting + call.replace(" 60 ", " 1 "))));
        kvctl("get k --tls-dir " + USER).expect(1);
        SystemCommands.run(words(trusting + " -cert " + CERTIFICATE + " -key " + KEY + call));
        assertEquals("v\n", kvctl("get k --tls-dir " + USER).expect(0).text());
    }

    @Test
    void curlReadsMetricsAndCallsGrpc() throws IOException {
        String curl = RequiredTools.find("curl", "curl") + " -sS --fail --noproxy * --cacert " + CA;
        String metrics = " https://" + node.httpAddress() + "/metrics";
        assertTrue(SystemCommands.run(words(curl + metrics)).contains("quorate_server_is_leader"));
        assertFalse(SystemCommands.succeeds(words(curl + metrics.replace("https", "http"))));

        Path emptyMessage = Files.write(FILES.resolve("request"), new byte[5]);
        String status =
                " --http2 -i -H content-type:application/grpc -H te:trailers --data-binary @%s"
                                .formatted(emptyMessage)
                        + " --output - https://%s/quorate.v1.Cluster/Status"
                                .formatted(node.clientAddress());
        String response =
                SystemCommands.run(
                        words(curl + " --cert " + CERTIFICATE + " --key " + KEY + status));
        assertTrue(response.contains(node.peerAddress()), response);
        assertFalse(SystemCommands.succeeds(words(curl + status)));
    }

    @Test
    void prometheusScrapesHttps() {
        String job =
                """
                scheme: https
                tls_config: {ca_file: "%s", cert_file: "%s", key_file: "%s"}
                """
                        .formatted(CA, CERTIFICATE, KEY);
        try (var prometheus =
                new Prometheus(
                        RequiredTools.find("prometheus", "prometheus"),
                        FILES,
                        List.of(node),
                        Distribution.project().resolve("deploy/observe/alerts.yml"),
                        job)) {
            node.await(
                    Duration.ofMinutes(2),
                    "is scraped",
                    () -> prometheus.hasResponse("quorate_server_is_leader == 1"));
        }
    }

    @Test
    void kvctlSaysWhatItLacks() {
        Path others = FILES.resolve("others");
        TestCertificates.cert("dev", others.toString(), "n1=127.0.0.1");
        assertKvctlSays("a port that demands TLS", "");
        assertKvctlSays("demands a client certificate", " --tls-dir " + CERTIFICATES);
        assertKvctlSays("not from a CA that this client trusts", " --tls-dir " + others);
    }

    /** On a busy machine the time may end before a handshake does, so each attempt gets more. */
    private static void assertKvctlSays(String cause, String options) {
        for (int millis = 500; ; millis *= 2) {
            String[] words = ("put k v --timeout " + millis + "ms" + options).split(" ");
            String said = InProcessKvctl.kvctl(node.clientAddress(), words).expect(3).err();
            if (said.contains(cause)) return;
            assertTrue(millis < 60_000, said);
        }
    }
}
