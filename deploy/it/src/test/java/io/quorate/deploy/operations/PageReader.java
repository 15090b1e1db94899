package io.quorate.deploy.operations;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the pages of members, also those that are errors or have no end. */
final class PageReader implements AutoCloseable {

    /** The status is 0 if the member does not answer. */
    record Page(int status, String body) {
        @Override
        public String toString() {
            return status == 0 ? "no answer" : status + " " + body;
        }
    }

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final Optional<String> apiKey;

    PageReader(Optional<String> apiKey) {
        this.apiKey = apiKey;
    }

    Page get(OperatedMember member, String path) {
        return get(member, path, Long.MAX_VALUE);
    }

    Page firstLine(OperatedMember member, String path) {
        return get(member, path, 1);
    }

    private Page get(OperatedMember member, String path, long linesMax) {
        var address = URI.create("http://" + member.process().http().address() + path);
        var request = HttpRequest.newBuilder(address).timeout(TIMEOUT);
        apiKey.ifPresent(key -> request.header("Authorization", "Bearer " + key));
        try {
            var response = client.send(request.build(), BodyHandlers.ofLines());
            try (Stream<String> lines = response.body()) {
                String body = lines.limit(linesMax).collect(Collectors.joining("\n"));
                return new Page(response.statusCode(), body);
            }
        } catch (IOException notThere) {
            return new Page(0, "");
        } catch (InterruptedException stopped) {
            throw new AssertionError("interrupted while asking " + address, stopped);
        }
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
