package io.quorate.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.Caller;
import io.quorate.transport.RemoteEnd;
import io.quorate.wire.AuthorizationHeader;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.net.InetSocketAddress;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/** What a member remembers of the tokens that it has signed or verified. */
@Timeout(60)
final class TokensTest {

    private static final String ADDRESS = "192.0.2.1";

    private final TestAccessControl node = new TestAccessControl();
    private final Tokens tokens = node.access.tokens();

    @AfterEach
    void stop() {
        node.close();
    }

    private Tokens.Signed issue(Tokens.Expiry expiry) throws InterruptedException {
        String text =
                node.await(
                        then -> tokens.issue(expiry, 0, new Caller(1, 0), Assertions::fail, then));
        return tokens.parse(text).orElseThrow();
    }

    @Test
    void aForgedTokenIsNotCachedAsVerifiedAndCountsAgainstItsAddress() throws InterruptedException {
        var loop = new LinkedBlockingQueue<Runnable>();
        var other = new Tokens(1, loop::add, InstantSource.fixed(Instant.EPOCH), () -> 0);
        Tokens.Signed forged =
                other.parse(issue(Tokens.Expiry.FIXED).text() + "AAAA").orElseThrow();
        List<Status.Code> refusals = new ArrayList<>();
        List<Credential> found = new ArrayList<>();

        for (int i = 0; i <= AttemptLimiter.ATTEMPTS_AT_ONCE; i++) {
            other.verify(
                    forged, ADDRESS, why -> refusals.add(why.getStatus().getCode()), found::add);
            if (refusals.isEmpty()) loop.take().run();
        }
        other.stop();

        assertEquals(Optional.empty(), other.verified(forged.text()));
        assertEquals(
                Collections.nCopies(AttemptLimiter.ATTEMPTS_AT_ONCE, new Credential.Invalid()),
                found);
        assertEquals(List.of(Status.Code.RESOURCE_EXHAUSTED), refusals);
    }

    @Test
    void aMemberKeepsOneKeyAndKnowsItBeforeTheLogDoes() throws InterruptedException {
        Tokens.Signed first = issue(Tokens.Expiry.FIXED);

        assertEquals(first.publicKey(), issue(Tokens.Expiry.FIXED).publicKey());
        assertTrue(tokens.hasKnownKey(first, Accounts.NONE));
    }

    @Test
    void aSlidingTokenEndsExactlyOneLifetimeAfterItsLastUse() throws InterruptedException {
        Credential.Token token = issue(Tokens.Expiry.SLIDING).claims();
        node.now = node.now.plus(Tokens.LIFETIME).minusMillis(1);
        assertFalse(tokens.hasExpired(token));

        node.now = node.now.plus(Tokens.LIFETIME);

        assertTrue(tokens.hasExpired(token));
    }

    @Test
    void theTokenOfAnUnknownKeyIsWrongOnlyOnceTheLeaderHasConfirmedTheKeys()
            throws InterruptedException {
        var header = Optional.of(AuthorizationHeader.text(issue(Tokens.Expiry.FIXED).text()));
        var remote = RemoteEnd.plain(new InetSocketAddress(0));
        try (var other = new TestAccessControl()) {
            Consumer<Consumer<Object>> read =
                    then ->
                            other.access.authenticator.read(
                                    header,
                                    remote,
                                    ADDRESS,
                                    why -> then.accept(why.getStatus().getCode()),
                                    then::accept);
            assertEquals(new Credential.Invalid(), other.await(read));

            other.replica.confirmsReads = false;

            assertEquals(Status.Code.UNAVAILABLE, other.await(read));
        }
    }
}
