package io.quorate.adapter.http;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.quorate.adapter.http.Console.Change;
import io.quorate.adapter.http.Console.Outcome;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Changes keys for the console's page, if that is allowed. A change is a POST request whose URL
 * names the key, and whose body is the value.
 */
final class ConsoleChanges {

    private static final String PUT = "/console/put";
    private static final String DELETE = "/console/delete";
    private static final Set<String> PATHS = Set.of(PUT, DELETE);

    /**
     * The required content type, against CSRF: HTML forms cannot send it, so another site needs a
     * CORS preflight, which this server refuses.
     */
    private static final String CONTENT_TYPE = "application/octet-stream";

    private final Console console;
    private final OriginPolicy hosts;
    private final AccessCheck access;

    ConsoleChanges(Console console, OriginPolicy hosts, AccessCheck access) {
        this.access = access;
        this.console = console;
        this.hosts = hosts;
    }

    static boolean isChange(String path) {
        return PATHS.contains(path);
    }

    CompletionStage<HttpReply> route(HttpRouter.Request request, String path) {
        if (!request.method().equals(HttpMethod.POST)) {
            return CompletableFuture.completedStage(
                    HttpReply.methodNotAllowed("POST", "this route takes only POST"));
        }
        if (!hosts.mayChange(request.caller())) {
            return refused(
                    HttpResponseStatus.FORBIDDEN, "only the console's own page changes keys");
        }
        return access.console(
                request.visitor(),
                Authority.Permission.SIGNED_IN,
                path,
                (_, visitor) -> change(visitor, request, path));
    }

    private CompletionStage<HttpReply> change(
            Optional<Visitor> visitor, HttpRouter.Request request, String path) {
        if (!console.allowsChanges()) {
            return refused(
                    HttpResponseStatus.FORBIDDEN,
                    "this node does not take changes here: it runs without --console-writes on");
        }
        if (!mediaType(request.contentType()).equals(CONTENT_TYPE)) {
            return refused(
                    HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE,
                    "send the value with the content type " + CONTENT_TYPE);
        }
        try {
            return console.change(visitor, change(request, path)).thenApply(ConsoleChanges::reply);
        } catch (IllegalArgumentException malformed) {
            return refused(HttpResponseStatus.BAD_REQUEST, "the key is not in base64url");
        }
    }

    private static Change change(HttpRouter.Request request, String path) {
        var query = new QueryStringDecoder(request.uri()).parameters();
        String keyspace = ConsoleRoutes.first(query, "keyspace");
        byte[] key = ConsoleRoutes.bytes(query, "key");
        return path.equals(PUT)
                ? new Change.Put(keyspace, key, request.body())
                : new Change.Delete(keyspace, key);
    }

    private static String mediaType(String contentType) {
        int parameters = contentType.indexOf(';');
        String type = parameters < 0 ? contentType : contentType.substring(0, parameters);
        return type.strip().toLowerCase(Locale.ROOT);
    }

    static HttpReply reply(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Done(long revision) ->
                    HttpReply.json(
                            HttpResponseStatus.OK,
                            outcomeJson("done").field("revision", revision).end().toString());
            case Outcome.NotDone(String why) ->
                    HttpReply.json(
                            HttpResponseStatus.CONFLICT,
                            outcomeJson("not done").field("why", why).end().toString());
            case Outcome.Unknown(String why) ->
                    HttpReply.json(
                            HttpResponseStatus.GATEWAY_TIMEOUT,
                            outcomeJson("unknown").field("why", why).end().toString());
        };
    }

    private static JsonText outcomeJson(String outcome) {
        return new JsonText().object().field("outcome", outcome);
    }

    private static CompletionStage<HttpReply> refused(HttpResponseStatus status, String why) {
        return CompletableFuture.completedStage(HttpReply.plain(status, why));
    }
}
