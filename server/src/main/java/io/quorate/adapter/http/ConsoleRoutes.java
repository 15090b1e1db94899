package io.quorate.adapter.http;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.quorate.adapter.http.Authority.Permission;
import io.quorate.adapter.http.Console.Freshness;
import io.quorate.adapter.http.Console.Query;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Serves the console's page, its files and its data. */
final class ConsoleRoutes {

    static final String STREAM = "/console/events";

    static final HttpReply TOO_MANY_STREAMS =
            HttpRouter.unavailable("too many pages watch this node already");

    private static final String SIGN_IN = "/console/sign-in";
    private static final String STYLE = "text/css; charset=utf-8";
    private static final String SCRIPT = "text/javascript; charset=utf-8";

    private static final Map<String, HttpReply> FILES =
            Map.ofEntries(
                    Map.entry("/console", file("console.html", "text/html; charset=utf-8")),
                    Map.entry("/console/console.css", file("console.css", STYLE)),
                    script("console.js"),
                    script("charts.js"),
                    script("changes.js"),
                    script("groups.js"),
                    script("keys.js"),
                    script("members.js"),
                    script("rings.js"),
                    script("standby.js"),
                    script("transactions.js"),
                    script("session.js"),
                    script("text.js"));

    private final Console console;
    private final OriginPolicy hosts;
    private final ConsoleChanges changes;
    private final AccessCheck access;

    ConsoleRoutes(Console console, OriginPolicy hosts, AccessCheck access) {
        this.access = access;
        this.console = console;
        this.hosts = hosts;
        this.changes = new ConsoleChanges(console, hosts, access);
    }

    private static Map.Entry<String, HttpReply> script(String name) {
        return Map.entry("/console/" + name, file(name, SCRIPT));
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

    /** The error response, unless the caller may observe this node's metrics and events. */
    CompletionStage<Optional<HttpReply>> refusalOfStream(HttpRouter.Request request) {
        if (!access.areUsersOn()) return CompletableFuture.completedStage(Optional.empty());
        return access.admit(request.visitor(), Permission.OBSERVE, STREAM)
                .handle(
                        (_, failure) ->
                                Optional.ofNullable(failure).map(AccessCheck::failureReply));
    }

    CompletionStage<HttpReply> route(HttpRouter.Request request, String path) {
        if (path.equals(SIGN_IN)) return signIn(request);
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
        Permission permission = path.equals(STREAM) ? Permission.OBSERVE : Permission.SIGNED_IN;
        return access.console(
                request.visitor(),
                permission,
                path,
                (user, visitor) -> data(request, path, user, visitor));
    }

    /** Handles a sign-in. The body is a URL-encoded form with the fields user and password. */
    private CompletionStage<HttpReply> signIn(HttpRouter.Request request) {
        if (!request.method().equals(HttpMethod.POST)) {
            return completed(HttpReply.methodNotAllowed("POST", "this route takes only POST"));
        }
        if (!hosts.mayChange(request.caller())) {
            return completed(
                    HttpReply.plain(
                            HttpResponseStatus.FORBIDDEN,
                            "only the console's own page signs in here"));
        }
        try {
            var form =
                    new QueryStringDecoder(
                                    new String(request.body(), StandardCharsets.UTF_8), false)
                            .parameters();
            return access.signIn(request.visitor(), first(form, "user"), first(form, "password"));
        } catch (IllegalArgumentException malformed) {
            return completed(
                    HttpReply.plain(HttpResponseStatus.BAD_REQUEST, "the form is not URL-encoded"));
        }
    }

    private HttpReply session(String user) {
        return HttpReply.json(
                new JsonText()
                        .object()
                        .field("user", user)
                        .field("writes", console.allowsChanges())
                        .end()
                        .toString());
    }

    private CompletionStage<HttpReply> data(
            HttpRouter.Request request, String path, String user, Optional<Visitor> visitor) {
        try {
            var query = new QueryStringDecoder(request.uri()).parameters();
            return switch (path) {
                case "/console/session" -> completed(session(user));
                case "/console/keyspaces" ->
                        runQuery(visitor, new Query.Keyspaces(freshness(query)));
                case "/console/keys" ->
                        runQuery(
                                visitor,
                                new Query.Keys(
                                        first(query, "keyspace"),
                                        bytes(query, "prefix"),
                                        freshness(query)));
                case "/console/history" ->
                        runQuery(
                                visitor,
                                new Query.History(
                                        first(query, "keyspace"),
                                        bytes(query, "key"),
                                        freshness(query)));
                case STREAM -> completed(TOO_MANY_STREAMS);
                default -> completed(HttpReply.plain(HttpResponseStatus.NOT_FOUND, "no such page"));
            };
        } catch (IllegalArgumentException malformed) {
            return completed(
                    HttpReply.plain(HttpResponseStatus.BAD_REQUEST, "the key is not in base64url"));
        }
    }

    private CompletionStage<HttpReply> runQuery(Optional<Visitor> visitor, Query request) {
        return console.query(visitor, request)
                .handle(
                        (json, failure) ->
                                failure == null
                                        ? HttpReply.json(json)
                                        : AccessRefusal.in(failure)
                                                .map(AccessRefusal::reply)
                                                .orElseGet(
                                                        () ->
                                                                HttpRouter.unavailable(
                                                                        messageOf(failure))));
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
