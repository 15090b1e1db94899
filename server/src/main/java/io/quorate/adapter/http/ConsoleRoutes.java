package io.quorate.adapter.http;

import static io.netty.handler.codec.http.HttpResponseStatus.BAD_REQUEST;
import static io.netty.handler.codec.http.HttpResponseStatus.CONFLICT;
import static io.netty.handler.codec.http.HttpResponseStatus.FORBIDDEN;
import static io.netty.handler.codec.http.HttpResponseStatus.GATEWAY_TIMEOUT;
import static io.netty.handler.codec.http.HttpResponseStatus.NOT_FOUND;
import static io.netty.handler.codec.http.HttpResponseStatus.OK;
import static io.netty.handler.codec.http.HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE;
import static io.quorate.adapter.http.HttpReply.plain;
import static io.quorate.adapter.http.HttpReply.unavailable;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.quorate.adapter.http.Authority.Permission;
import io.quorate.adapter.http.Console.Change;
import io.quorate.adapter.http.Console.Outcome;
import io.quorate.adapter.http.Console.Query;
import io.quorate.adapter.http.HttpRouter.Request;
import io.quorate.json.JsonText;
import io.quorate.replica.api.ReplicaInput.ReadLevel;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** Serves the console: its page and files, its data, its sign-in, and its puts and deletes. */
record ConsoleRoutes(Console console, OriginPolicy hosts, AccessCheck access) {

    static final String STREAM = "/console/events";

    static final HttpReply TOO_MANY_STREAMS = unavailable("too many pages watch this node already");
    private static final HttpReply BAD_KEY = plain(BAD_REQUEST, "the key is not in base64url");

    /** How many keyspaces are listed, unless the request asks for all. */
    private static final int KEYSPACES_MAX = 200;

    /** How many samples of load a poll gets, unless it asks for all. A few polls may fail. */
    private static final int SAMPLES_MAX = 5;

    private static final String STATS = "/console/stats";
    private static final String SIGN_IN = "/console/sign-in";
    private static final String PUT = "/console/put";
    private static final String DELETE = "/console/delete";

    /**
     * The content type that a change must have, against CSRF: HTML forms cannot send it, so another
     * site needs a CORS preflight, which this server refuses.
     */
    private static final String CONTENT_TYPE = "application/octet-stream";

    private static final String STYLE = "text/css; charset=utf-8";
    private static final String SCRIPT = "text/javascript; charset=utf-8";

    /** The page's modules, without their ending. */
    private static final String SCRIPTS =
            """
            access address banner changes charts cluster console dom feed groups health history
            keys keyspace keyspaces listings load member members overview partitions placement
            rings session standby text transactions
            """;

    private static final Map<String, HttpReply> FILES = files();

    private static Map<String, HttpReply> files() {
        var files = new HashMap<String, HttpReply>();
        files.put("/console", file("console.html", "text/html; charset=utf-8"));
        files.put("/console/console.css", file("console.css", STYLE));
        Pattern.compile("\\s+")
                .splitAsStream(SCRIPTS)
                .forEach(name ->
                        files.put("/console/%s.js".formatted(name), file(name + ".js", SCRIPT)));
        return Map.copyOf(files);
    }

    private static HttpReply file(String name, String contentType) {
        try (var content = ConsoleRoutes.class.getResourceAsStream(name)) {
            if (content == null) throw new IllegalStateException(name + " is not in the jar");
            String text = new String(content.readAllBytes(), StandardCharsets.UTF_8);
            return new HttpReply(OK, contentType, text);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    CompletionStage<HttpReply> route(Request request) {
        String path = request.path();
        if (path.equals(SIGN_IN)) return signIn(request);
        if (isChange(request)) return admitChange(request);
        if (!request.isRead()) return HttpReply.ONLY_READS.now();
        boolean isFile = FILES.containsKey(path);
        if (isFile ? !hosts.mayOpen(request.caller()) : !hosts.mayRead(request.caller())) {
            String why =
                    "only the console's own page may ask this, opened under a name or an address"
                            + " of this node";
            return plain(FORBIDDEN, why).now();
        }
        if (isFile) return FILES.get(path).now();
        boolean showsCluster = path.equals(STREAM) || path.equals(STATS);
        Permission permission = showsCluster ? Permission.OBSERVE : Permission.SIGNED_IN;
        return access.console(
                request.visitor(),
                permission,
                path,
                (user, visitor) -> data(request, user, visitor));
    }

    /** Handles a sign-in. The body is a URL-encoded form with the fields user and password. */
    private CompletionStage<HttpReply> signIn(Request request) {
        if (!request.method().equals(HttpMethod.POST)) return HttpReply.ONLY_POST.now();
        if (!hosts.mayChange(request.caller()))
            return plain(FORBIDDEN, "only the console's own page signs in here").now();
        try {
            String body = new String(request.body(), StandardCharsets.UTF_8);
            var form = new QueryStringDecoder(body, false).parameters();
            return access.signIn(request.visitor(), first(form, "user"), first(form, "password"));
        } catch (IllegalArgumentException malformed) {
            return plain(BAD_REQUEST, "the form is not URL-encoded").now();
        }
    }

    private HttpReply session(String user) {
        var json = new JsonText().object().field("user", user);
        return reply(OK, json.field("writes", console.allowsChanges()));
    }

    private CompletionStage<HttpReply> data(
            Request request, String user, Optional<Visitor> visitor) {
        try {
            var query = new QueryStringDecoder(request.uri()).parameters();
            String keyspace = first(query, "keyspace");
            byte[] prefix = bytes(query, "prefix");
            boolean isEventual = first(query, "level").equals("eventual");
            ReadLevel level = isEventual ? ReadLevel.EVENTUAL : ReadLevel.LINEARIZABLE;
            return switch (request.path()) {
                case "/console/session" -> session(user).now();
                case STATS -> run(visitor, new Query.Stats(limit(query, SAMPLES_MAX)));
                case "/console/keyspaces" ->
                        run(visitor, new Query.Keyspaces(limit(query, KEYSPACES_MAX), level));
                case "/console/keys" ->
                        run(
                                visitor,
                                new Query.Keys(keyspace, prefix, bytes(query, "after"), level));
                case "/console/leases" -> run(visitor, new Query.Leases(keyspace, level));
                case "/console/locks" -> run(visitor, new Query.Locks(keyspace, prefix, level));
                case "/console/users" -> run(visitor, new Query.Users());
                case "/console/roles" -> run(visitor, new Query.Roles());
                case "/console/history" ->
                        run(visitor, new Query.History(keyspace, bytes(query, "key"), level));
                case STREAM -> TOO_MANY_STREAMS.now();
                default -> plain(NOT_FOUND, "no such page").now();
            };
        } catch (IllegalArgumentException malformed) {
            return BAD_KEY.now();
        }
    }

    private CompletionStage<HttpReply> run(Optional<Visitor> visitor, Query query) {
        return console.query(visitor, query)
                .thenApply(json -> HttpReply.json(OK, json))
                .exceptionally(ConsoleRoutes::failedQuery);
    }

    private static HttpReply failedQuery(Throwable failure) {
        Throwable cause = AccessRefusal.unwrap(failure);
        if (cause instanceof AccessRefusal refusal) return refusal.reply();
        return unavailable(String.valueOf(cause.getMessage()));
    }

    static boolean isChange(Request request) {
        return request.path().equals(PUT) || request.path().equals(DELETE);
    }

    /**
     * Handles a put or a delete, if {@code --console-writes} allows them. A change is a POST
     * request whose URL names the key, and whose body is the value.
     */
    private CompletionStage<HttpReply> admitChange(Request request) {
        if (!request.method().equals(HttpMethod.POST)) return HttpReply.ONLY_POST.now();
        if (!hosts.mayChange(request.caller()))
            return plain(FORBIDDEN, "only the console's own page changes keys").now();
        return access.console(
                request.visitor(),
                Permission.SIGNED_IN,
                request.path(),
                (_, visitor) -> change(visitor, request));
    }

    private CompletionStage<HttpReply> change(Optional<Visitor> visitor, Request request) {
        if (!console.allowsChanges()) {
            String why =
                    "this node does not take changes here: it runs without --console-writes on";
            return plain(FORBIDDEN, why).now();
        }
        if (!mediaType(request.contentType()).equals(CONTENT_TYPE)) {
            String why = "send the value with the content type " + CONTENT_TYPE;
            return plain(UNSUPPORTED_MEDIA_TYPE, why).now();
        }
        try {
            return console.change(visitor, parseChange(request)).thenApply(ConsoleRoutes::reply);
        } catch (IllegalArgumentException malformed) {
            return BAD_KEY.now();
        }
    }

    private static Change parseChange(Request request) {
        var query = new QueryStringDecoder(request.uri()).parameters();
        String keyspace = first(query, "keyspace");
        byte[] key = bytes(query, "key");
        return request.path().equals(PUT)
                ? new Change.Put(keyspace, key, request.body())
                : new Change.Delete(keyspace, key);
    }

    private static String mediaType(String contentType) {
        return contentType.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
    }

    static HttpReply reply(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Done(long revision) -> reply(OK, json("done").field("revision", revision));
            case Outcome.NotDone(String why) -> reply(CONFLICT, json("not done").field("why", why));
            case Outcome.Unknown(String why) ->
                    reply(GATEWAY_TIMEOUT, json("unknown").field("why", why));
        };
    }

    private static HttpReply reply(HttpResponseStatus status, JsonText json) {
        return HttpReply.json(status, json.end().toString());
    }

    private static JsonText json(String outcome) {
        return new JsonText().object().field("outcome", outcome);
    }

    /** A listing's usual limit, which the parameter {@code all=true} lifts. */
    private static int limit(Map<String, List<String>> query, int usual) {
        return first(query, "all").equals("true") ? Integer.MAX_VALUE : usual;
    }

    private static byte[] bytes(Map<String, List<String>> query, String name) {
        return Base64.getUrlDecoder().decode(first(query, name));
    }

    private static String first(Map<String, List<String>> query, String name) {
        return query.getOrDefault(name, List.of("")).getFirst();
    }
}
