package io.quorate.adapter.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.quorate.adapter.http.Console.Freshness;
import io.quorate.adapter.http.Console.Query;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Serves the console's page, its files and its data. */
final class ConsoleRoutes {

    static final String STREAM = "/console/events";

    private static final String STYLE = "text/css; charset=utf-8";
    private static final String SCRIPT = "text/javascript; charset=utf-8";

    private static final Map<String, HttpReply> FILES =
            Map.of(
                    "/console",
                    file("console.html", "text/html; charset=utf-8"),
                    "/console/console.css",
                    file("console.css", STYLE),
                    "/console/console.js",
                    file("console.js", SCRIPT),
                    "/console/charts.js",
                    file("charts.js", SCRIPT),
                    "/console/changes.js",
                    file("changes.js", SCRIPT),
                    "/console/groups.js",
                    file("groups.js", SCRIPT),
                    "/console/keys.js",
                    file("keys.js", SCRIPT),
                    "/console/members.js",
                    file("members.js", SCRIPT),
                    "/console/rings.js",
                    file("rings.js", SCRIPT),
                    "/console/text.js",
                    file("text.js", SCRIPT));

    private final Console console;
    private final OriginPolicy hosts;
    private final ConsoleChanges changes;

    ConsoleRoutes(Console console, OriginPolicy hosts) {
        this.console = console;
        this.hosts = hosts;
        this.changes = new ConsoleChanges(console, hosts);
    }

    private static HttpReply file(String name, String contentType) {
        try (var content = ConsoleRoutes.class.getResourceAsStream(name)) {
            if (content == null) throw new IllegalStateException(name + " is not in the jar");
            String text = new String(content.readAllBytes(), StandardCharsets.UTF_8);
            return new HttpReply(HttpResponseStatus.OK, contentType, text);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    static boolean isConsolePath(String path) {
        return path.equals("/console") || path.startsWith("/console/");
    }

    boolean isStream(HttpRouter.Request request, String path) {
        return path.equals(STREAM) && hosts.mayRead(request.caller());
    }

    CompletionStage<HttpReply> route(HttpRouter.Request request, String path) {
        if (ConsoleChanges.isChange(path)) return changes.route(request, path);
        if (!HttpRouter.isRead(request)) return completed(HttpRouter.onlyReads());
        boolean isFile = FILES.containsKey(path);
        if (isFile ? !hosts.mayOpen(request.caller()) : !hosts.mayRead(request.caller())) {
            return completed(
                    HttpReply.plain(
                            HttpResponseStatus.FORBIDDEN,
                            "only the console's own page may ask this, opened under a name or an"
                                    + " address of this node"));
        }
        if (isFile) return completed(FILES.get(path));
        try {
            var query = new QueryStringDecoder(request.uri()).parameters();
            return switch (path) {
                case "/console/keyspaces" -> runQuery(new Query.Keyspaces(freshness(query)));
                case "/console/keys" ->
                        runQuery(
                                new Query.Keys(
                                        first(query, "keyspace"),
                                        bytes(query, "prefix"),
                                        freshness(query)));
                case "/console/history" ->
                        runQuery(
                                new Query.History(
                                        first(query, "keyspace"),
                                        bytes(query, "key"),
                                        freshness(query)));
                case STREAM ->
                        completed(HttpRouter.unavailable("too many pages watch this node already"));
                default -> completed(HttpReply.plain(HttpResponseStatus.NOT_FOUND, "no such page"));
            };
        } catch (IllegalArgumentException malformed) {
            return completed(
                    HttpReply.plain(HttpResponseStatus.BAD_REQUEST, "the key is not in base64url"));
        }
    }

    private CompletionStage<HttpReply> runQuery(Query request) {
        return console.query(request)
                .handle(
                        (json, failure) ->
                                failure == null
                                        ? HttpReply.json(json)
                                        : HttpRouter.unavailable(messageOf(failure)));
    }

    private static String messageOf(Throwable failure) {
        boolean isWrapped = failure instanceof CompletionException && failure.getCause() != null;
        return String.valueOf((isWrapped ? failure.getCause() : failure).getMessage());
    }

    static byte[] bytes(Map<String, List<String>> query, String name) {
        return Base64.getUrlDecoder().decode(first(query, name));
    }

    private static Freshness freshness(Map<String, List<String>> query) {
        return first(query, "level").equals("eventual")
                ? Freshness.EVENTUAL
                : Freshness.LINEARIZABLE;
    }

    static String first(Map<String, List<String>> query, String name) {
        return query.getOrDefault(name, List.of("")).getFirst();
    }

    private static CompletionStage<HttpReply> completed(HttpReply reply) {
        return CompletableFuture.completedStage(reply);
    }
}
