package io.quorate.boot;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;

/**
 * Creates event loops with one thread each, on epoll where it is available. Like other threads, a
 * loop is a daemon if the thread that creates it is one.
 */
final class EventLoops {

    private EventLoops() {}

    static EventLoopGroup one(String threadName) {
        var threads =
                new DefaultThreadFactory(
                        threadName, Thread.currentThread().isDaemon(), Thread.NORM_PRIORITY);
        return new MultiThreadIoEventLoopGroup(
                1,
                threads,
                Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    }
}
