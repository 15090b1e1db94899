package io.quorate.adapter.grpc.relay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.quorate.adapter.grpc.transport.OneLoop;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Member;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.OptionalLong;

/** A follower's channel to the leader. No call is made on it. */
final class LeaderLineTest {

    private final OneLoop loop = new OneLoop();

    private final LeaderLine line = new LeaderLine(loop.loop, UnpooledByteBufAllocator.DEFAULT);

    @AfterEach
    void stop() {
        loop.run(line::close);
        loop.close();
    }

    private LeaderLine.Way wayTo(String id, String address) {
        var voter = Member.Standing.VOTER;
        var leader = new Member(new NodeId(id), address, OptionalLong.empty(), voter, voter);
        LeaderLine.Way way = line.to(leader).orElseThrow();
        assertEquals(id, way.leader().name());
        return way;
    }

    @Test
    void eachLeaderHasOneLineWhichFollowsItsAddress() {
        loop.run(
                () -> {
                    LeaderLine.Way first = wayTo("n1", "127.0.0.1:7201");
                    assertSame(first, wayTo("n1", "127.0.0.1:7201"));
                    LeaderLine.Way second = wayTo("n2", "127.0.0.1:7202");
                    assertSame(first, wayTo("n1", "127.0.0.1:7201"));
                    LeaderLine.Way moved = wayTo("n2", "127.0.0.1:7302");
                    assertTrue(second.channel().isShutdown());
                    assertFalse(moved.channel().isShutdown());
                    wayTo("n3", "127.0.0.1:7302");
                    line.close();
                    assertTrue(first.channel().isShutdown() && moved.channel().isShutdown());
                });
    }
}
