package io.quorate.adapter.grpc.relay;

import io.grpc.ManagedChannel;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.quorate.adapter.grpc.peer.GrpcPeers;
import io.quorate.adapter.grpc.transport.KeepAlive;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Member;
import io.quorate.wire.Address;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The connection on which this node hands clients' calls on to the leader. It leads to the leader's
 * peer address, because members always reach each other there. The members' own messages have
 * another connection, because large requests would delay them. Owned by the loop.
 */
public final class LeaderLine {

    /**
     * Shorter than the time after which the leader ends an idle connection: if the leader did that
     * just when a call leaves, nobody would know whether the call arrived.
     */
    private static final long IDLE_SECONDS_MAX = KeepAlive.PEER_IDLE_SECONDS_MAX / 2;

    /**
     * Some calls wait at the leader for long, such as those for a lock. If the leader has been
     * silent for this long, this node asks whether it is still there. Otherwise a client would wait
     * for a machine that has vanished. gRPC does not ask more often.
     */
    private static final long SILENCE_SECONDS_MAX = 10;

    /**
     * @param leader the member that leads
     * @param channel the channel to it
     */
    record Way(NodeId leader, ManagedChannel channel) {}

    private record Open(String address, Way way) {}

    private final EventLoop loop;
    private final Supplier<Optional<Member>> leader;
    private final ByteBufAllocator buffers;
    private Optional<Open> open = Optional.empty();

    /**
     * @param leader the leader, if this node knows one and does not lead itself
     * @param buffers for answers on their way to clients
     */
    public LeaderLine(EventLoop loop, Supplier<Optional<Member>> leader, ByteBufAllocator buffers) {
        this.loop = loop;
        this.leader = leader;
        this.buffers = buffers;
    }

    /** The channel to the leader; empty if this node leads, or knows no leader it can dial. */
    Optional<Way> toLeader() {
        Optional<Member> now = leader.get().filter(member -> Address.isFit(member.address()));
        if (now.isPresent() && !isOpenTo(now.get())) {
            close();
            open = now.map(this::open);
        }
        return now.flatMap(_ -> open).map(Open::way);
    }

    private boolean isOpenTo(Member member) {
        return open.filter(old -> old.address().equals(member.address()))
                .filter(old -> old.way().leader().equals(member.id()))
                .isPresent();
    }

    private Open open(Member to) {
        ManagedChannel channel =
                GrpcPeers.channelTo(loop, Address.parse(to.address()))
                        .withOption(ChannelOption.ALLOCATOR, buffers)
                        .idleTimeout(IDLE_SECONDS_MAX, TimeUnit.SECONDS)
                        .keepAliveTime(SILENCE_SECONDS_MAX, TimeUnit.SECONDS)
                        .build();
        return new Open(to.address(), new Way(to.id(), channel));
    }

    /** Calls that are under way end by themselves. */
    public void close() {
        open.ifPresent(old -> old.way().channel().shutdown());
        open = Optional.empty();
    }
}
