package io.quorate.deploy.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.SystemCommands;
import io.quorate.deploy.harness.TestCertificates;
import io.quorate.testkit.process.FreePorts;
import io.quorate.testkit.process.Orphans;
import io.quorate.wire.AuthorizationHeader;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Iterator;
import java.util.List;

/** gRPC, the HTTP routes and their watches through Debian's proxies, to a node with TLS. */
@Timeout(300)
@EmbeddedNodes
class ProxiesIT {

    private static final Path FILES = Distribution.freshDirectory("proxies");
    private static final Path CA = FILES.resolve("certs/ca.crt");

    /** Users are off, so any text will do. */
    private static final String LONGEST_TOKEN = "x".repeat(AuthorizationHeader.TOKEN_BYTES_MAX);

    @AutoClose private static KvdNode node;

    /** Each has the port, the node's address and the CA in its configuration. */
    enum Proxy {
        /**
         * It offers both protocols, and sends the requests of all its clients over one connection.
         */
        HAPROXY(
                "haproxy",
                "-db -f CONFIG",
                """
                global
                    tune.bufsize 32768
                defaults
                    mode http
                    http-reuse always
                    timeout connect 30s
                    timeout client 60s
                    timeout server 60s
                listen both
                    bind 127.0.0.1:%d
                    server n1 %s ssl ca-file %s alpn h2,http/1.1
                """),
        CADDY(
                "caddy",
                "run --adapter caddyfile --config CONFIG",
                """
                {
                    admin off
                    auto_https off
                    servers {
                        protocols h1 h2c
                    }
                }
                http://127.0.0.1:%d {
                    bind 127.0.0.1
                    reverse_proxy https://%s {
                        transport http {
                            tls_trusted_ca_certs %s
                        }
                    }
                }
                """),
        /** It buffers responses, and has another directive for gRPC. */
        NGINX(
                "nginx",
                "-e stderr -p FILES -c CONFIG",
                """
                daemon off;
                master_process off;
                pid nginx.pid;
                events {}
                http {
                    access_log off;
                    large_client_header_buffers 4 32k;
                    client_body_temp_path body;
                    proxy_temp_path proxy;
                    fastcgi_temp_path fastcgi;
                    uwsgi_temp_path uwsgi;
                    scgi_temp_path scgi;
                    server {
                        listen 127.0.0.1:%d;
                        client_max_body_size 2m;
                        location / {
                            proxy_http_version 1.1;
                            proxy_pass https://%s;
                            proxy_ssl_protocols TLSv1.3;
                            proxy_ssl_trusted_certificate %s;
                        }
                    }
                }
                """);

        private final String program;
        private final String arguments;
        private final String config;

        Proxy(String program, String arguments, String config) {
            this.program = program;
            this.arguments = arguments;
            this.config = config;
        }

        Process start(int port) throws IOException {
            Path file = FILES.resolve(program + ".conf");
            Files.writeString(file, config.formatted(port, node.clientAddress(), CA));
            String command =
                    RequiredTools.find(program, program)
                            + " "
                            + arguments
                                    .replace("CONFIG", file.toString())
                                    .replace("FILES", FILES.toString());
            var builder =
                    new ProcessBuilder(command.split(" "))
                            .redirectErrorStream(true)
                            .redirectOutput(FILES.resolve(program + ".log").toFile());
            List.of("XDG_CONFIG_HOME", "XDG_DATA_HOME")
                    .forEach(name -> builder.environment().put(name, FILES.toString()));
            Process process = builder.start();
            Orphans.watch(process);
            return process;
        }
    }

    @BeforeAll
    static void start() {
        TestCertificates.cert("dev", CA.getParent().toString(), "n1=127.0.0.1");
        node =
                new KvdNode(
                        "n1", FILES, "--tls-dir=" + CA.resolveSibling("n1"), "--client-certs=ask");
        node.start(node.member());
        node.awaitReady();
    }

    @ParameterizedTest
    @EnumSource(Proxy.class)
    void callsAndWatchesPass(Proxy proxy) throws Exception {
        int port = FreePorts.take();
        String address = "127.0.0.1:" + port;
        String route = "http://" + address + "/v1/";
        String key = proxy.program;
        String large = "x".repeat(1 << 20);
        Process process = proxy.start(port);
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        try {
            Eventually.holds(() ->
                    assertTrue(
                            SystemCommands.succeeds(
                                    List.of("curl", "-sf", "http://" + address + "/version"))));
            var watch = HttpRequest.newBuilder(URI.create(route + "watch/default?key=" + key));
            Iterator<String> events =
                    http.send(watch.build(), HttpResponse.BodyHandlers.ofLines())
                            .body()
                            .filter(line -> line.contains("Zmlyc3Q") || line.contains("first"))
                            .iterator();
            var value =
                    HttpRequest.newBuilder(URI.create(route + "kv/default/" + key))
                            .header("Authorization", AuthorizationHeader.text(LONGEST_TOKEN));
            for (String text : List.of("first", large)) {
                var put = value.copy().PUT(HttpRequest.BodyPublishers.ofString(text)).build();
                assertEquals(
                        200, http.send(put, HttpResponse.BodyHandlers.discarding()).statusCode());
            }
            assertTrue(events.hasNext());
            assertTrue(
                    large.equals(
                            http.send(value.build(), HttpResponse.BodyHandlers.ofString()).body()));
            if (proxy == Proxy.NGINX) return;

            Path token = Files.writeString(FILES.resolve("token"), LONGEST_TOKEN);
            Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-------"));
            InProcessKvctl.kvctl(address, "--key-file=" + token, "--timeout=60s", "get", key)
                    .expect(0);
            String etcdctl =
                    RequiredTools.find("etcdctl", "etcd-client")
                            + " --dial-timeout 60s --command-timeout 60s --endpoints "
                            + address;
            assertTrue(
                    large.equals(
                            SystemCommands.run(
                                            (etcdctl + " get --print-value-only " + key).split(" "))
                                    .strip()));
            assertTrue(
                    SystemCommands.fails(List.of((etcdctl + " lease revoke 77").split(" ")))
                            .contains("requested lease not found"));
            SystemCommands.run(
                    "sh", "-c", "head -c 1000000 /dev/zero | " + etcdctl + " put " + key);
            assertEquals(
                    1_000_000,
                    http.send(value.build(), HttpResponse.BodyHandlers.ofByteArray())
                            .body()
                            .length);
        } finally {
            http.shutdownNow();
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void curlReachesTheRoutesOverHttp2() {
        String curl =
                "curl -sf -w _%{http_version} --cacert " + CA + " https://" + node.clientAddress();
        SystemCommands.run((curl + "/v1/kv/default/curl -X PUT -d value").split(" "));
        assertEquals(
                "value_2", SystemCommands.run((curl + "/v1/kv/default/curl").split(" ")).strip());
        assertEquals(
                "value_1.1",
                SystemCommands.run((curl + "/v1/kv/default/curl --http1.1").split(" ")).strip());
        assertTrue(
                SystemCommands.run((curl + "/v3/kv/range -d {\"key\":\"Y3VybA==\"}").split(" "))
                        .contains("dmFsdWU="));
    }
}
