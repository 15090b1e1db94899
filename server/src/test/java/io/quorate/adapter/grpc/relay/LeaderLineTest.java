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

import java.util.Optional;
import java.util.OptionalLong;

/** A follower's line to whoever leads. No call is made on it. */
final class LeaderLineTest {

    private final OneLoop loop = new OneLoop();
    private Optional<Member> leader = Optional.empty();
    private final LeaderLine line =
            new LeaderLine(loop.loop, () -> leader, UnpooledByteBufAllocator.DEFAULT);

    @AfterEach
    void stop() {
        loop.run(line::close);
        loop.close();
    }

    private LeaderLine.Way wayTo(String id, String address) {
        var voter = Member.Standing.VOTER;
        leader =
                Optional.of(
                        new Member(new NodeId(id), address, OptionalLong.empty(), voter, voter));
        LeaderLine.Way way = line.toLeader().orElseThrow();
        assertEquals(id, way.leader().name());
        return way;
    }

    @Test
    void theLineFollowsTheLeaderAndItsAddressAndLeavesNoOtherOpen() {
        loop.run(
                () -> {
                    assertEquals(Optional.empty(), line.toLeader());
                    LeaderLine.Way first = wayTo("n1", "127.0.0.1:7201");
                    assertSame(first, wayTo("n1", "127.0.0.1:7201"));
                    LeaderLine.Way second = wayTo("n2", "127.0.0.1:7202");
                    assertTrue(first.channel().isShutdown());
                    LeaderLine.Way moved = wayTo("n2", "127.0.0.1:7302");
                    assertTrue(second.channel().isShutdown());
                    assertFalse(moved.channel().isShutdown());
                    wayTo("n3", "127.0.0.1:7302");
                    leader = Optional.empty();
                    assertEquals(Optional.empty(), line.toLeader());
                });
    }
}
