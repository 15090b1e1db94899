package io.quorate.auth.oidc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import io.quorate.adapter.tls.TestCertificate;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** Keys come only from the provider itself, and only it gets this node's token. */
@Timeout(60)
final class ProviderKeysTest {

    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource({
        "https://provider.invalid/keys, true",
        "http://localhost:8080/keys, true",
        "http://localhost.provider.invalid/keys, false",
        "ftp://localhost/keys, false",
        "https:/keys, false"
    })
    void onlyHttpsAndHttpOnLoopbackAreSafe(URI url, boolean isSafe) {
        assertEquals(isSafe, OidcSettings.isSafe(url));
    }

    private OidcSettings trusting(TestCertificate ca, String issuer) throws IOException {
        return new OidcSettings(
                URI.create(issuer),
                "quorate",
                "sub",
                List.of(),
                Optional.of(Files.writeString(directory.resolve("ca.pem"), ca.pem())),
                Optional.of(Files.writeString(directory.resolve("token"), "secret\n")));
    }

    @Test
    void onlyAProviderThatTheGivenCaVouchesForIsAskedWithTheToken() throws Exception {
        TestCertificate ca = TestCertificate.ca("provider");
        var server =
                HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(ca.client(ca.node("n1").keyManagers())));
        String issuer = "https://127.0.0.1:" + server.getAddress().getPort();
        String bothDocuments =
                "{\"issuer\":\"%1$s\",\"jwks_uri\":\"%1$s/keys\",\"keys\":[]}".formatted(issuer);
        List<String> tokens = new CopyOnWriteArrayList<>();
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        tokens.add(exchange.getRequestHeaders().getFirst("Authorization"));
                        exchange.sendResponseHeaders(200, 0);
                        exchange.getResponseBody()
                                .write(bothDocuments.getBytes(StandardCharsets.UTF_8));
                    }
                });
        server.start();
        try {
            OidcSettings ofOtherCa = trusting(TestCertificate.ca("other"), issuer);
            assertThrows(IOException.class, () -> ProviderKeys.fetch(ofOtherCa));
            assertEquals(List.of(), tokens);

            assertEquals(ProviderKeys.NONE, ProviderKeys.fetch(trusting(ca, issuer)));
            assertEquals(List.of("Bearer secret", "Bearer secret"), tokens);
        } finally {
            server.stop(0);
        }
    }
}
