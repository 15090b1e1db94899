package io.quorate.deploy.service;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

import javax.net.ssl.SSLContext;

/**
 * Calls Kubernetes' API server over one connection, so that polling takes little processor time
 * from the pods. Each method returns the response's body, which may describe an error.
 */
final class ApiServerClient implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final String server;
    private final String token;
    private final HttpClient http;

    ApiServerClient(String server, String token, SSLContext tls) {
        this.server = server;
        this.token = token;
        http = HttpClient.newBuilder().sslContext(tls).build();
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
