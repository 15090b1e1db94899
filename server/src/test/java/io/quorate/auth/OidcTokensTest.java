package io.quorate.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.quorate.auth.oidc.OidcSettings;
import io.quorate.auth.oidc.RoleRule;
import io.quorate.boot.TestProvider;
import io.quorate.core.access.User;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.transport.RemoteEnd;
import io.quorate.wire.AuthorizationHeader;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/** How long the tokens of an identity provider count. The test is the event loop. */
@Timeout(60)
final class OidcTokensTest {

    private static final String ADDRESS = "192.0.2.1";

    private final BlockingQueue<Runnable> loop = new LinkedBlockingQueue<>();
    private final List<String> answers = new ArrayList<>();
    private TestProvider provider;
    private OidcSettings settings;
    private OidcTokens tokens;
    private long nanos;

    @BeforeEach
    void start() throws Exception {
        provider = new TestProvider();
        settings =
                new OidcSettings(
                        URI.create(provider.issuer()),
                        "quorate",
                        "sub",
                        List.of(new RoleRule("root", "groups", "admins")),
                        Optional.empty(),
                        Optional.empty());
        tokens =
                new OidcTokens(
                        settings, loop::add, InstantSource.fixed(Instant.EPOCH), () -> nanos);
    }

    @AfterEach
    void stop() {
        tokens.stop();
        provider.close();
    }

    private String tokenOf(String subject) throws Exception {
        return provider.sign(provider.claims(subject, "admins"));
    }

    /** The name of the token's subject, "invalid", or the code of the refusal. */
    private String verify(String token) throws InterruptedException {
        answers.clear();
        tokens.verify(
                token,
                ADDRESS,
                why -> answers.add(why.getStatus().getCode().name()),
                found ->
                        answers.add(
                                found instanceof Credential.Jwt jwt
                                        ? jwt.caller().name()
                                        : "invalid"));
        while (answers.isEmpty()) loop.take().run();
        return answers.getFirst();
    }

    private Credential.Jwt cached(String token) {
        return (Credential.Jwt) tokens.verified(token).orElseThrow();
    }

    private void refreshKeys() throws InterruptedException {
        nanos += Duration.ofMinutes(5).toNanos();
        tokens.tick();
        loop.take().run();
    }

    @Test
    void eachSubjectHasANumberOfItsOwnWhichItsNextTokenKeeps() throws Exception {
        List<Long> numbers = new ArrayList<>();
        for (String subject : List.of("ada", "bea", "ada")) {
            String token = tokenOf(subject);
            assertEquals(subject, verify(token));
            numbers.add(cached(token).caller().user());
        }

        assertNotEquals(numbers.get(0), numbers.get(1));
        assertEquals(numbers.get(0), numbers.get(2));
    }

    @Test
    void aTokenOutlastsAnOutageOfItsProviderButNotTheWithdrawalOfItsKey() throws Exception {
        String token = tokenOf("ada");
        assertEquals("ada", verify(token));
        Credential.Jwt ofOpenStream = cached(token);

        provider.goDown();
        provider.rotateKey();
        refreshKeys();
        assertFalse(tokens.hasExpired(ofOpenStream));
        assertEquals("UNAVAILABLE", verify(tokenOf("bea")));

        provider.comeBack();
        refreshKeys();
        assertTrue(tokens.hasExpired(ofOpenStream));
        assertEquals(Optional.empty(), tokens.verified(token));
        nanos += Duration.ofSeconds(1).toNanos();
        assertEquals("invalid", verify(token));
        assertEquals("bea", verify(tokenOf("bea")));
    }

    @Test
    void onlyTheFirstUseOfAForgedTokenCountsAgainstItsAddress() throws Exception {
        assertEquals("invalid", verify("forged.before"));
        assertEquals("invalid", verify(provider.sign(provider.claims("has no role"))));
        nanos += Duration.ofMinutes(1).toNanos();

        assertEquals("invalid", verify("forged.before"));
        for (int i = 0; i < AttemptLimiter.ATTEMPTS_AT_ONCE; i++)
            assertEquals("invalid", verify("forged." + i));

        assertEquals("RESOURCE_EXHAUSTED", verify("forged.again"));
        assertEquals("invalid", verify("forged.0"));
    }

    @Test
    void aNodeAcceptsATokenFromTheUpgradeOfItsClusterUntilTheTokenExpires() throws Exception {
        try (var node = new TestAccessControl()) {
            node.enable();
            node.access.trust(settings);
            node.access.tick();
            node.runNextTask();
            provider.goDown(); // The tick has fetched its keys.
            Authenticator authenticator = node.access.authenticator;
            var header = Optional.of(AuthorizationHeader.text(tokenOf("ada")));
            var remote = RemoteEnd.plain(new InetSocketAddress(0));
            Consumer<Consumer<Object>> read =
                    then -> authenticator.read(header, remote, ADDRESS, then::accept, then::accept);
            assertInstanceOf(StatusRuntimeException.class, node.await(read));

            node.apply(new Command.RaiseVersion(ClusterVersion.WITH_SINGLE_SIGN_ON));
            var jwt = assertInstanceOf(Credential.Jwt.class, node.await(read));

            node.now = Instant.ofEpochMilli(jwt.expiresMillis() - 1);
            assertEquals(Optional.of("oidc:ada"), node.access.user(header, remote).map(User::name));
            assertFalse(authenticator.hasExpired(jwt));
            node.now = node.now.plusMillis(1);
            assertEquals(Optional.empty(), node.access.user(header, remote));
            assertTrue(authenticator.hasExpired(jwt));

            String key = node.addUser("app").get(AuthorizationHeader.KEY);
            assertEquals(
                    Optional.of("app"), node.access.user(Optional.of(key), remote).map(User::name));
        }
    }
}
