package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.client.core.Reason;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.concurrent.CompletableFuture;

/** Ranges and watches that end while responses wait for their reader. */
@Timeout(60)
final class UnreadStreamsTest extends ClientCases {

    private static final RangeQuery ALL = RangeQuery.prefix(Bytes.utf8("k"));

    private final KvClient client = client();

    /** Three pages. */
    @BeforeEach
    void fill() {
        for (int i = 0; i < 5; i++) client.put(Bytes.utf8("k" + i), VALUE);
    }

    /** The first call follows what was sent before, and the second finds the connection closed. */
    private void loseTheMember() {
        client.get(KEY);
        cluster.member(1).kill();
        cluster.elect(cluster.member(2));
        client.get(KEY);
    }

    private boolean hasCalls() {
        return CompletableFuture.supplyAsync(client.core::hasCalls, client::execute).join();
    }

    @Test
    void aRangeWhoseMemberIsGoneCanBeClosed() {
        try (RangePages pages = client.pages(ALL)) {
            pages.next();
            loseTheMember();
        }
        await(() -> !hasCalls());
    }

    @Test
    void aWatchWhoseMemberIsGoneCanBeCancelled() throws InterruptedException {
        var reader = FlowReader.of(client.watchPublisher(WatchQuery.key(KEY)));
        reader.requested();
        for (int i = 0; i < 5; i++) client.put(KEY, VALUE);
        loseTheMember();
        reader.subscription().cancel();
        await(() -> !hasCalls());
    }

    @Test
    void theReaderOfARangeHearsThatTheClientIsClosed() throws InterruptedException {
        Thread loop = CompletableFuture.supplyAsync(Thread::currentThread, client::execute).join();
        RangePages pages = client.pages(ALL);
        pages.next();
        client.close();
        loop.join();
        assertEquals(Reason.CANCELLED, assertThrows(KvException.class, pages::hasNext).reason());
    }
}
