package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** What the client logs about what it does by itself. */
@Timeout(240)
@Isolated
final class LogTest extends ClientCases {

    private static final Logger LOG = (Logger) LoggerFactory.getLogger("io.quorate.client");

    /** The first call of a process may take long on a busy machine. */
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    private final AppenderBase<ILoggingEvent> appender =
            new AppenderBase<>() {
                @Override
                protected void append(ILoggingEvent event) {
                    lines.add(event.getLevel() + " " + event.getFormattedMessage());
                }
            };

    @BeforeEach
    void listen() {
        appender.start();
        LOG.addAppender(appender);
    }

    @AfterEach
    void listenNoMore() {
        LOG.detachAppender(appender);
    }

    @Test
    void aMemberOutOfReachAndAnotherLeaderAreLoggedOnce() throws Exception {
        KvClient client = client(TIMEOUT, cluster.addresses());
        String first = cluster.addresses().get(0);
        client.put(KEY, VALUE);
        cluster.member(1).kill();
        // A call that meets the breaking connection does not try to make another one.
        while (lines.isEmpty()) client.statusAsync(first).handle((_, why) -> why).get();
        assertEquals("INFO " + first + " cannot be reached", lines.take());
        cluster.elect(cluster.member(2));
        for (int i = 0; i < 10; i++) client.put(KEY, VALUE);
        String second = cluster.addresses().get(1);
        assertEquals("INFO The cluster has a new leader: n2 at " + second, lines.take());
        cluster.member(1).start();
        cluster.elect(cluster.member(1));
        for (int i = 0; i < 10; i++) client.put(KEY, VALUE);
        assertEquals("INFO " + first + " can be reached again", lines.take());
        assertEquals("INFO The cluster has a new leader: n1 at " + first, lines.take());
        assertTrue(lines.isEmpty(), lines::toString);
    }

    @Test
    void aLostLockIsLoggedByNameAndAReleasedOneIsNot() throws Exception {
        KvClient client = client(TIMEOUT, cluster.addresses());
        client.locks().lock(Bytes.utf8("released")).close();
        HeldLock lost = client.locks().lock(Bytes.utf8("nightly job"));
        client.delete(lost.fence().key());
        assertEquals(
                "WARN The lock nightly job is lost: the key that held the lock is gone",
                lines.take());
    }

    @Test
    void aListenerThatThrowsIsLogged() throws InterruptedException {
        var broken =
                new WatchListener() {
                    @Override
                    public void updated(WatchUpdate update) {
                        throw new IllegalStateException("on purpose");
                    }

                    @Override
                    public void ended(KvException why) {}
                };
        client(TIMEOUT, cluster.addresses()).watch(WatchQuery.key(KEY), broken);
        assertEquals("WARN A listener threw an exception, so it gets no more calls", lines.take());
    }
}
