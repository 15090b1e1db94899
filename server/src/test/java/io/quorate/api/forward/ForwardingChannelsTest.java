package io.quorate.api.forward;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.quorate.adapter.tls.PlainPorts;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Member;
import io.quorate.transport.TestEventLoop;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.OptionalLong;

/** A follower's channel to the leader. No call is made on it. */
final class ForwardingChannelsTest {

    private final TestEventLoop loop = new TestEventLoop();

    private final ForwardingChannels line =
            new ForwardingChannels(
                    loop.loop, 1, UnpooledByteBufAllocator.DEFAULT, PlainPorts.DIALLER);

    @AfterEach
    void stop() {
        loop.run(line::close);
        loop.close();
    }

    private ForwardingChannels.Target wayTo(String id, String address) {
        var voter = Member.Suffrage.VOTER;
        var leader = new Member(new NodeId(id), address, OptionalLong.empty(), voter, voter);
        ForwardingChannels.Target way = line.to(leader).orElseThrow();
        assertEquals(id, way.leader().name());
        return way;
    }

    @Test
    void eachLeaderHasOneChannelWhichFollowsItsAddress() {
        loop.run(() -> {
            ForwardingChannels.Target first = wayTo("n1", "127.0.0.1:7201");
            assertSame(first, wayTo("n1", "127.0.0.1:7201"));
            ForwardingChannels.Target second = wayTo("n2", "127.0.0.1:7202");
            assertSame(first, wayTo("n1", "127.0.0.1:7201"));
            ForwardingChannels.Target moved = wayTo("n2", "127.0.0.1:7302");
            assertTrue(second.channel().isShutdown());
            assertFalse(moved.channel().isShutdown());
            wayTo("n3", "127.0.0.1:7302");
            line.close();
            assertTrue(first.channel().isShutdown() && moved.channel().isShutdown());
        });
    }
}
