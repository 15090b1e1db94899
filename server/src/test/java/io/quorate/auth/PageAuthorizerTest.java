package io.quorate.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Grant;
import io.quorate.core.access.Right;
import io.quorate.wire.AuthorizationHeader;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The console and the metrics need the same rights as the calls that show the same. */
final class PageAuthorizerTest {

    private final TestAccessControl node = new TestAccessControl();

    @BeforeEach
    void enable() {
        node.enable();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    /** The user's name, or the code of the refusal. */
    private String outcome(CompletionStage<String> check) {
        node.runLoop();
        return check.exceptionally(why -> Status.fromThrowable(why).getCode().name())
                .toCompletableFuture()
                .resultNow();
    }

    private static PageAuthorizer.Request request(Metadata headers) {
        Optional<String> secret =
                Optional.ofNullable(headers.get(AuthorizationHeader.KEY))
                        .flatMap(AuthorizationHeader::secret);
        return new PageAuthorizer.Request("/metrics", InetAddress.getLoopbackAddress(), secret);
    }

    @Test
    void aPageNeedsAUserAndTheMetricsNeedAnObserver() {
        var pages = new PageAuthorizer(node.access, Runnable::run);
        PageAuthorizer.Request app = request(node.addUser("app", Grant.of(Right.READ)));
        PageAuthorizer.Request observer =
                request(node.addUser("observer", Grant.of(Right.OBSERVE)));

        assertEquals("UNAUTHENTICATED", outcome(pages.requireUser(request(new Metadata()))));
        assertEquals("app", outcome(pages.requireUser(app)));
        assertEquals("PERMISSION_DENIED", outcome(pages.requireObserver(app)));
        assertEquals("observer", outcome(pages.requireObserver(observer)));
        assertEquals("/metrics", app.toString());
    }

    /** The HTTP server authorizes no page while it is told that users are off. */
    @Test
    void eachTickTellsOtherThreadsWhetherUsersAreOn() {
        node.access.tick();
        assertTrue(node.access.areUsersOn());

        node.change(new AccountChange.Disable());
        node.access.tick();

        assertFalse(node.access.areUsersOn());
    }
}
