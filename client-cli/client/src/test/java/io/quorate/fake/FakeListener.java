package io.quorate.fake;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;

import java.util.List;
import java.util.function.Consumer;

/** Notifies a member of the connections that it accepts, so that it can reset them. */
final class FakeListener extends NioServerSocketChannel {

    private final Consumer<Channel> accepted;

    FakeListener(Consumer<Channel> accepted) {
        this.accepted = accepted;
    }

    /** One connection at a time is added to those that the same pass has accepted before. */
    @Override
    protected int doReadMessages(List<Object> channels) throws Exception {
        int count = super.doReadMessages(channels);
        if (count > 0) accepted.accept((Channel) channels.get(channels.size() - 1));
        return count;
    }
}
