package io.quorate.adapter.http;

import static io.netty.handler.codec.http.HttpResponseStatus.BAD_REQUEST;
import static io.netty.handler.codec.http.HttpResponseStatus.NOT_FOUND;
import static io.netty.handler.codec.http.HttpResponseStatus.OK;
import static io.netty.handler.codec.http.HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE;
import static io.netty.handler.codec.http.HttpResponseStatus.REQUEST_URI_TOO_LONG;
import static io.netty.handler.codec.http.HttpResponseStatus.SERVICE_UNAVAILABLE;
import static io.quorate.adapter.http.HttpReply.plain;
import static io.quorate.adapter.http.HttpReply.unavailable;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.quorate.adapter.http.HealthProbe.Result;
import io.quorate.adapter.tls.TlsMode;
import io.quorate.wire.AuthorizationHeader;

import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** Routes an HTTP request to a probe, the metrics or the console. */
final class HttpRouter {

    /** The scheme and host, which a proxy may send before the path. */
    private static final Pattern ADDRESS = Pattern.compile("^https?://[^/]*/?");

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
     * @param caller the scheme, host and origin of the request, for cross-site checks
     * @param contentType the type of its body; empty if the request names none
     * @param body empty if there is none
     * @param keepAlive whether the client may send another request on this connection
     * @param visitor the sender's address and credential, and whether the connection is encrypted
     */
    record Request(
            DecoderResult decoded,
            HttpMethod method,
            String uri,
            String path,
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
                    pathOf(request.uri()),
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

        /** The path without the query, and without the address that a proxy may add before it. */
        private static String pathOf(String uri) {
            return ADDRESS.matcher(uri).replaceFirst("/").split("\\?", 2)[0];
        }

        boolean isForConsole() {
            return path.equals("/console") || path.startsWith("/console/");
        }

        boolean isRead() {
            return method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD);
        }
    }

    CompletionStage<HttpReply> route(Request request) {
        if (request.decoded().isFailure()) return malformed(request.decoded()).now();
        return lacksTls(request) ? withoutTls(request) : page(request);
    }

    private boolean lacksTls(Request request) {
        return tls == TlsMode.ONLY && !request.visitor().isEncrypted();
    }

    /**
     * Handles plain HTTP on a TLS-only port. Only health probes are served, as probers often lack
     * TLS. A failed probe omits its reason, which may name members or keyspaces.
     */
    private CompletionStage<HttpReply> withoutTls(Request request) {
        if (!PROBES.contains(request.path())) {
            return plain(BAD_REQUEST, "this port takes only https, except for /livez and /readyz")
                    .now();
        }
        return page(request).thenApply(this::withoutReason);
    }

    private HttpReply withoutReason(HttpReply reply) {
        boolean hasReason = reply.status().equals(SERVICE_UNAVAILABLE) && !access.areUsersOn();
        return hasReason ? unavailable("no; ask with https for the reason") : reply;
    }

    private CompletionStage<HttpReply> page(Request request) {
        if (request.isForConsole()) return console.route(request);
        if (!request.isRead()) return HttpReply.ONLY_READS.now();
        return switch (request.path()) {
            case "/" -> plain(OK, INDEX).now();
            case "/livez" -> probe(pages.live());
            case "/readyz" -> probe(pages.ready());
            case "/readyz/any" -> probe(pages.readyForAny());
            case "/metrics" ->
                    pages.areMetricsOpen()
                            ? metrics().now()
                            : access.metrics(request.visitor(), this::metrics);
            default -> plain(NOT_FOUND, INDEX).now();
        };
    }

    private HttpReply metrics() {
        return HttpReply.metrics(pages.metrics().get());
    }

    /** The response to a request that timed out. A console write gets the outcome "unknown". */
    static HttpReply timeoutReply(Request request) {
        return ConsoleRoutes.isChange(request)
                ? ConsoleRoutes.reply(new Console.Outcome.Unknown("no answer in time"))
                : unavailable("no answer in time");
    }

    /** The error response to a request for the event stream; empty if it is authorized. */
    CompletionStage<Optional<HttpReply>> refusalOfStream(Request request) {
        if (!access.areUsersOn()) return CompletableFuture.completedStage(Optional.empty());
        return access.admit(request.visitor(), Authority.Permission.OBSERVE, ConsoleRoutes.STREAM)
                .handle((_, failure) ->
                        Optional.ofNullable(failure).map(AccessCheck::failureReply));
    }

    /** Whether this is a valid request for the event stream, from an allowed origin. */
    boolean isStream(Request request) {
        return request.decoded().isSuccess()
                && !lacksTls(request)
                && request.method().equals(HttpMethod.GET)
                && request.path().equals(ConsoleRoutes.STREAM)
                && console.hosts().mayRead(request.caller());
    }

    private static HttpReply malformed(DecoderResult decoded) {
        return switch (decoded.cause()) {
            case TooLongHttpLineException _ ->
                    plain(REQUEST_URI_TOO_LONG, "the request line is too long");
            case TooLongFrameException _ ->
                    plain(REQUEST_HEADER_FIELDS_TOO_LARGE, "the headers are too long");
            default -> plain(BAD_REQUEST, "this is not an HTTP request");
        };
    }

    /**
     * Runs a health probe. Anyone may call it, so while authentication is on, a failed probe omits
     * its reason, which may name members or keyspaces.
     */
    private CompletionStage<HttpReply> probe(HealthProbe probe) {
        return probe.check()
                .exceptionally(failure -> new Result.No("failed: " + failure.getMessage()))
                .thenApply(this::reply);
    }

    private HttpReply reply(Result result) {
        return switch (result) {
            case Result.Yes() -> plain(OK, "ok");
            case Result.No(String why) -> unavailable(access.areUsersOn() ? "no" : why);
        };
    }
}
