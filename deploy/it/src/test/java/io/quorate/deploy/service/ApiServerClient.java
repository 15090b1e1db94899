package io.quorate.deploy.service;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;

import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * Calls Kubernetes' API server over one connection, so that polling takes little processor time
 * from the pods. Each method returns the response's body, which may describe an error.
 */
final class ApiServerClient implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final String server;
    private final String token;
    private final HttpClient http;

    /** The server must have written the file with its certificates. */
    ApiServerClient(String server, String token, Path certificates) throws IOException {
        this.server = server;
        this.token = token;
        try (InputStream file = Files.newInputStream(certificates)) {
            var trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            for (Certificate each :
                    CertificateFactory.getInstance("X.509").generateCertificates(file))
                trusted.setCertificateEntry("certificate-" + trusted.size(), each);
            var trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(trusted);
            var tls = SSLContext.getInstance("TLS");
            tls.init(null, trust.getTrustManagers(), null);
            http = HttpClient.newBuilder().sslContext(tls).build();
        } catch (GeneralSecurityException unreadable) {
            throw new IOException(unreadable);
        }
    }

    JsonNode get(String path) {
        return send("GET", path, "application/json", "");
    }

    JsonNode post(String path, String json) {
        return send("POST", path, "application/json", json);
    }

    JsonNode patch(String path, String json) {
        return send("PATCH", path, "application/merge-patch+json", json);
    }

    JsonNode delete(String path) {
        return send("DELETE", path, "application/json", "");
    }

    private JsonNode send(String method, String path, String type, String body) {
        var request =
                HttpRequest.newBuilder(URI.create(server + "/" + path))
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .header("Authorization", "Bearer " + token)
                        .header("Content-Type", type)
                        .timeout(TIMEOUT)
                        .build();
        return JsonMapper.shared()
                .readTree(
                        http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                                .join()
                                .body());
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
