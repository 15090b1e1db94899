package io.quorate.adapter.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.quorate.adapter.http.HealthProbe.Result;
import io.quorate.adapter.tls.TlsMode;
import io.quorate.wire.AuthorizationHeader;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Finds the page for a request. */
final class HttpRouter {

    private static final String INDEX =
            """
            Quorate, one node.

            /livez       200 while this process is to be left running; needs no quorum
            /readyz      200 while a linearizable read works here, once this node has caught up
            /readyz/any  the same, and also without a majority while some keyspace works here
            /metrics     for Prometheus
            /console     for people\
            """;

    private static final Set<String> PROBES = Set.of("/livez", "/readyz", "/readyz/any");

    private final HttpServer.Pages pages;
    private final ConsoleRoutes console;

    private final TlsMode tls;
    private final AccessCheck access;

    HttpRouter(HttpServer.Pages pages, TlsMode tls, AccessCheck access) {
        this.access = access;
        this.tls = tls;
        this.pages = pages;
        this.console = new ConsoleRoutes(pages.console(), new OriginPolicy(pages.names()), access);
    }

    /**
     * A request that was read completely.
     *
     * @param caller the origin of the request
     * @param contentType the type of its body; empty if the request names none
     * @param body empty if there is none
     * @param keepAlive whether the client may send another request on this connection
     * @param visitor who has sent it, and how
     */
    record Request(
            DecoderResult decoded,
            HttpMethod method,
            String uri,
            OriginPolicy.Caller caller,
            String contentType,
            byte[] body,
            boolean keepAlive,
            Visitor visitor) {

        static Request of(FullHttpRequest request, InetAddress from, boolean isEncrypted) {
            Optional<String> secret =
                    Optional.ofNullable(request.headers().get(HttpHeaderNames.AUTHORIZATION))
                            .flatMap(AuthorizationHeader::secret);
            DecoderResult decoded = request.decoderResult();
            boolean keepAlive = decoded.isSuccess() && HttpUtil.isKeepAlive(request);
            return new Request(
                    decoded,
                    request.method(),
                    request.uri(),
                    new OriginPolicy.Caller(
                            isEncrypted ? "https" : "http",
                            request.headers().get(HttpHeaderNames.HOST, ""),
                            request.headers().get(HttpHeaderNames.ORIGIN, ""),
                            request.headers().get("sec-fetch-site", "")),
                    request.headers().get(HttpHeaderNames.CONTENT_TYPE, ""),
                    ByteBufUtil.getBytes(request.content()),
                    keepAlive,
                    new Visitor(from, isEncrypted, secret));
        }
    }

    CompletionStage<HttpReply> route(Request request) {
        if (request.decoded().isFailure()) return completed(malformed(request.decoded()));
        String path = path(request.uri());
        return lacksTls(request) ? withoutTls(request, path) : page(request, path);
    }

    private boolean lacksTls(Request request) {
        return tls == TlsMode.ONLY && !request.visitor().isEncrypted();
    }

    /**
     * Handles plain HTTP on a TLS-only port. Only probes are served, as they often lack TLS. They
     * get the status but not the reason, which may contain names.
     */
    private CompletionStage<HttpReply> withoutTls(Request request, String path) {
        if (!PROBES.contains(path)) {
            String why = "this port takes only https, except for /livez and /readyz";
            return completed(HttpReply.plain(HttpResponseStatus.BAD_REQUEST, why));
        }
        return page(request, path)
                .thenApply(
                        reply ->
                                reply.status().equals(HttpResponseStatus.SERVICE_UNAVAILABLE)
                                                && !access.areUsersOn()
                                        ? unavailable("no; ask with https for the reason")
                                        : reply);
    }

    private CompletionStage<HttpReply> page(Request request, String path) {
        if (ConsoleRoutes.isConsolePath(path)) return console.route(request, path);
        if (!isRead(request)) return completed(onlyReads());
        return switch (path) {
            case "/" -> completed(HttpReply.plain(HttpResponseStatus.OK, INDEX));
            case "/livez" -> probe(pages.live());
            case "/readyz" -> probe(pages.ready());
            case "/readyz/any" -> probe(pages.readyForAny());
            case "/metrics" ->
                    pages.areMetricsOpen()
                            ? completed(metrics())
                            : access.metrics(request.visitor(), this::metrics);
            default -> completed(HttpReply.plain(HttpResponseStatus.NOT_FOUND, INDEX));
        };
    }

    private HttpReply metrics() {
        return HttpReply.metrics(pages.metrics().get());
    }

    static boolean isRead(Request request) {
        return request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
    }

    static HttpReply onlyReads() {
        return HttpReply.methodNotAllowed("GET, HEAD", "this route takes only GET and HEAD");
    }

    /** The response after a timeout. For a change, it reports an unknown outcome. */
    static HttpReply timeoutReply(Request request) {
        return ConsoleChanges.isChange(path(request.uri()))
                ? ConsoleChanges.reply(new Console.Outcome.Unknown("no answer in time"))
                : unavailable("no answer in time");
    }

    /** The error response to a request for the event stream; empty if it is authorized. */
    CompletionStage<Optional<HttpReply>> refusalOfStream(Request request) {
        return console.refusalOfStream(request);
    }

    /** Whether this is a valid request for the event stream, from an allowed origin. */
    boolean isStream(Request request) {
        return request.decoded().isSuccess()
                && !lacksTls(request)
                && request.method().equals(HttpMethod.GET)
                && console.isStream(request, path(request.uri()));
    }

    /** How long to wait for a response. */
    static Duration wait(Request request, HttpLimits limits) {
        return ConsoleRoutes.isConsolePath(path(request.uri()))
                ? HttpLimits.CONSOLE_WAIT
                : limits.probeWait();
    }

    private static HttpReply malformed(DecoderResult decoded) {
        return switch (decoded.cause()) {
            case TooLongHttpLineException _ ->
                    HttpReply.plain(
                            HttpResponseStatus.REQUEST_URI_TOO_LONG,
                            "the request line is too long");
            case TooLongFrameException _ ->
                    HttpReply.plain(
                            HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE,
                            "the headers are too long");
            default ->
                    HttpReply.plain(HttpResponseStatus.BAD_REQUEST, "this is not an HTTP request");
        };
    }

    /** The path without the query, and without the address that a proxy may add before it. */
    private static String path(String uri) {
        String target = uri;
        if (target.startsWith("http://") || target.startsWith("https://")) {
            int slash = target.indexOf('/', target.indexOf("//") + 2);
            target = slash < 0 ? "/" : target.substring(slash);
        }
        int query = target.indexOf('?');
        return query < 0 ? target : target.substring(0, query);
    }

    private static CompletionStage<HttpReply> completed(HttpReply reply) {
        return CompletableFuture.completedStage(reply);
    }

    /**
     * Runs a probe. Anyone may call it, so while authentication is on, the response omits the
     * reason, which may contain names.
     */
    private CompletionStage<HttpReply> probe(HealthProbe probe) {
        return probe.check()
                .exceptionally(failure -> new Result.No("failed: " + failure.getMessage()))
                .thenApply(
                        result ->
                                reply(
                                        result instanceof Result.No && access.areUsersOn()
                                                ? new Result.No("no")
                                                : result));
    }

    private static HttpReply reply(Result result) {
        return switch (result) {
            case Result.Yes() -> HttpReply.plain(HttpResponseStatus.OK, "ok");
            case Result.No(String why) -> unavailable(why);
        };
    }

    static HttpReply unavailable(String why) {
        return HttpReply.plain(HttpResponseStatus.SERVICE_UNAVAILABLE, why);
    }
}
