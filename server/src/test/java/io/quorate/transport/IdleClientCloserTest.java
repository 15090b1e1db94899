package io.quorate.transport;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

final class IdleClientCloserTest {

    private final EmbeddedChannel connection = new EmbeddedChannel();

    @BeforeEach
    void connect() {
        connection.freezeTime();
        connection.pipeline().addFirst(new IdleClientCloser(KeepAlive.DEFAULT));
    }

    @Test
    void aClientIsClosedAfterFiftySilentSeconds() {
        pass(45);
        connection.writeInbound("pong");
        pass(49);
        assertTrue(connection.isOpen());
        pass(2);
        assertFalse(connection.isOpen());
    }

    @Test
    void aClientThatWaitsToBeReadIsNotSilent() {
        connection.config().setAutoRead(false);
        pass(600);
        connection.config().setAutoRead(true);
        pass(30);
        assertTrue(connection.isOpen());
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            connection.advanceTimeBy(1, TimeUnit.SECONDS);
            connection.runScheduledPendingTasks();
        }
    }
}
