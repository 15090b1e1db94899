package io.quorate.adapter.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.quorate.adapter.http.Authority.Permission;
import io.quorate.adapter.tls.TlsMode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** What the routes do while users are on, for requests that no socket on loopback can bring. */
final class AccessCheckTest {

    private static final InetAddress AFAR = InetAddress.ofLiteral("192.0.2.1");
    private static final HealthProbe NO =
            () -> CompletableFuture.completedStage(new HealthProbe.Result.No("n2 leads"));

    private final List<Authority.Permission> demanded = new ArrayList<>();

    private final class EverybodyIsRoot implements Authority {

        @Override
        public boolean areUsersOn() {
            return true;
        }

        @Override
        public CompletionStage<String> admit(Visitor visitor, Permission demand, String path) {
            demanded.add(demand);
            return CompletableFuture.completedStage("root");
        }

        @Override
        public CompletionStage<String> signIn(Visitor visitor, String user, String password) {
            return CompletableFuture.completedStage("token");
        }
    }

    private final HttpServer.Pages pages =
            new HttpServer.Pages(
                    NO,
                    NO,
                    NO,
                    () -> "",
                    new EchoingConsole(),
                    List.of(),
                    new EverybodyIsRoot(),
                    false);
    private final HttpRouter router =
            new HttpRouter(pages, TlsMode.BOTH, new AccessCheck(pages.authority(), Runnable::run));

    private HttpReply reply(String method, String path, String scheme, String origin) {
        var request =
                new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.valueOf(method), path);
        request.headers()
                .set("host", "localhost")
                .set("origin", scheme + "://" + origin)
                .set("authorization", "Bearer secret");
        return router.route(HttpRouter.Request.of(request, AFAR, scheme.equals("https")))
                .toCompletableFuture()
                .join();
    }

    @ParameterizedTest
    @CsvSource({
        "POST, /console/sign-in",
        "GET, /console/session",
        "GET, /console/keys",
        "GET, /metrics"
    })
    void aSecretFromAnotherMachineNeedsHttps(String method, String path) {
        HttpReply plain = reply(method, path, "http", "localhost");
        assertEquals(403, plain.status().code());
        assertEquals(
                "passwords, tokens and API keys are taken only over https, or from loopback\n",
                plain.text());
        assertEquals(200, reply(method, path, "https", "localhost").status().code());
    }

    @ParameterizedTest
    @CsvSource({"/console/stats, OBSERVE", "/console/keyspaces, SIGNED_IN"})
    void onlyObserversSeeTheWholeCluster(String path, Authority.Permission permission) {
        assertEquals(200, reply("GET", path, "https", "localhost").status().code());
        assertEquals(List.of(permission), demanded);
    }

    @Test
    void aPageOfAnotherSiteCannotTryPasswords() {
        assertEquals(
                403, reply("POST", "/console/sign-in", "https", "other.example").status().code());
    }

    @ParameterizedTest
    @ValueSource(strings = {"/livez", "/readyz", "/readyz/any"})
    void aProbeNamesNothing(String path) {
        assertEquals(HttpReply.unavailable("no"), reply("GET", path, "https", "localhost"));
    }
}
