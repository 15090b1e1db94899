package io.quorate.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

final class FairReadSchedulerTest {

    private static final long SHORT = TimeUnit.MICROSECONDS.toNanos(10);
    private static final long LONG = TimeUnit.MILLISECONDS.toNanos(15);

    private final EmbeddedChannel loop = new EmbeddedChannel();
    private long nanos;
    private final FairReadScheduler turns = new FairReadScheduler(loop.eventLoop(), () -> nanos);
    private final EmbeddedChannel a = connection();
    private final EmbeddedChannel b = connection();
    private final EmbeddedChannel c = connection();

    @Test
    void whileThereIsTimeAllAreRead() {
        a.writeInbound(SHORT);
        a.writeInbound(SHORT);
        b.writeInbound(SHORT);

        assertEquals(List.of(a, b, c), read());
    }

    @Test
    void afterALongPassConnectionsWaitAndAreReadInTurn() {
        a.writeInbound(LONG);
        b.writeInbound(SHORT);
        c.writeInbound(LONG);
        assertEquals(List.of(), read());

        loop.runPendingTasks();
        assertEquals(List.of(a), read());

        a.writeInbound(LONG);
        nextPass();
        assertEquals(List.of(b, c), read());

        nextPass();
        assertEquals(List.of(a, b, c), read());
    }

    @Test
    void eachPassHasItsTime() {
        a.writeInbound(LONG);
        loop.runPendingTasks();
        a.writeInbound(SHORT);

        assertEquals(List.of(a, b, c), read());
    }

    @Test
    void aLoopThatIsSlowForOtherReasonsReadsMoreOfThemInEachPass() {
        a.writeInbound(LONG);
        b.writeInbound(LONG);
        c.writeInbound(LONG);
        loop.runPendingTasks();
        assertEquals(List.of(a), read());

        a.writeInbound(LONG);
        nanos += 8 * LONG;
        nextPass();
        assertEquals(List.of(a, b, c), read());
    }

    private void nextPass() {
        loop.advanceTimeBy(1, TimeUnit.MILLISECONDS);
        loop.runScheduledPendingTasks();
    }

    /** The connections that the loop reads now. */
    private List<EmbeddedChannel> read() {
        return Stream.of(a, b, c).filter(each -> each.config().isAutoRead()).toList();
    }

    /** One whose messages say how long it takes to handle them. */
    private EmbeddedChannel connection() {
        return new EmbeddedChannel(
                turns.newHandler(),
                new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelRead(ChannelHandlerContext ctx, Object tookNanos) {
                        nanos += (Long) tookNanos;
                    }
                });
    }
}
