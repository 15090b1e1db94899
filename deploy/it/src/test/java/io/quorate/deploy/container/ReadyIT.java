package io.quorate.deploy.container;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;

import io.quorate.deploy.harness.Distribution;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;

/** The image's health check, run outside of a container. */
@Timeout(60)
class ReadyIT {

    private Optional<HttpServer> node = Optional.empty();

    @AfterEach
    void stop() {
        node.ifPresent(server -> server.stop(0));
    }

    /** A node may listen on one address alone, and then answers at no other. */
    @ParameterizedTest
    @CsvSource({
        "0.0.0.0, 0.0.0.0",
        "127.0.0.1, 127.0.0.1",
        "127.0.0.1, localhost",
        "127.0.0.2, 127.0.0.2",
        "::, [::]",
        "::1, [::1]"
    })
    void asksTheNodeWhereItListens(String address, String setting) throws Exception {
        assertEquals("0 ", check(address, setting, 200, "ok"));
        assertEquals("1 no leader is known", check(address, setting, 503, "no leader is known"));
    }

    private String check(String address, String setting, int status, String text)
            throws IOException, InterruptedException {
        stop();
        var server = HttpServer.create(new InetSocketAddress(address, 0), 0);
        node = Optional.of(server);
        server.createContext(
                "/readyz",
                asked -> {
                    asked.sendResponseHeaders(status, text.length());
                    asked.getResponseBody().write(text.getBytes(UTF_8));
                    asked.close();
                });
        server.start();
        var builder =
                new ProcessBuilder(
                        "bash", Distribution.home().resolve("../../image/kvd-ready").toString());
        builder.environment().put("KVD_HTTP_LISTEN", setting + ":" + server.getAddress().getPort());
        Process process = builder.redirectErrorStream(true).start();
        String printed = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        return process.waitFor() + " " + printed;
    }
}
