package io.quorate.adapter.http;

import static io.netty.handler.codec.http.HttpResponseStatus.CONFLICT;
import static io.netty.handler.codec.http.HttpResponseStatus.FORBIDDEN;
import static io.netty.handler.codec.http.HttpResponseStatus.GATEWAY_TIMEOUT;
import static io.netty.handler.codec.http.HttpResponseStatus.OK;
import static io.netty.handler.codec.http.HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE;
import static io.quorate.adapter.http.HttpReply.plain;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.quorate.adapter.http.Console.Change;
import io.quorate.adapter.http.Console.Outcome;
import io.quorate.adapter.http.HttpRouter.Request;

import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Handles the console's puts and deletes, if {@code --console-writes} allows them. A change is a
 * POST request whose URL names the key, and whose body is the value.
 */
record ConsoleChanges(Console console, OriginPolicy hosts, AccessCheck access) {

    private static final String PUT = "/console/put";
    private static final String DELETE = "/console/delete";

    /**
     * The required content type, against CSRF: HTML forms cannot send it, so another site needs a
     * CORS preflight, which this server refuses.
     */
    private static final String CONTENT_TYPE = "application/octet-stream";

    static boolean isChange(Request request) {
        return request.path().equals(PUT) || request.path().equals(DELETE);
    }

    CompletionStage<HttpReply> route(Request request) {
        if (!request.method().equals(HttpMethod.POST)) return HttpReply.ONLY_POST.now();
        if (!hosts.mayChange(request.caller()))
            return plain(FORBIDDEN, "only the console's own page changes keys").now();
        return access.console(
                request.visitor(),
                Authority.Permission.SIGNED_IN,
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
            return console.change(visitor, parse(request)).thenApply(ConsoleChanges::reply);
        } catch (IllegalArgumentException malformed) {
            return ConsoleRoutes.BAD_KEY.now();
        }
    }

    private static Change parse(Request request) {
        var query = new QueryStringDecoder(request.uri()).parameters();
        String keyspace = ConsoleRoutes.first(query, "keyspace");
        byte[] key = ConsoleRoutes.bytes(query, "key");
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
}
