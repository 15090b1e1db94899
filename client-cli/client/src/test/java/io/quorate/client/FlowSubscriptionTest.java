package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.client.internal.loop.FlowSubscription;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/** The rules of Reactive Streams, one by one. */
final class FlowSubscriptionTest {

    private static final KvException LOST = KvException.overloaded("on purpose");

    /** All that happens, in order. */
    private final List<Object> events = new ArrayList<>();

    private final FlowSubscription<String> subscription = subscribed(item -> {});

    private FlowSubscription<String> subscribed(Consumer<String> taker) {
        var source =
                new FlowSubscription.Source() {
                    @Override
                    public void begin() {
                        events.add("begin");
                    }

                    @Override
                    public void more() {
                        events.add("more");
                    }

                    @Override
                    public void cancel() {
                        events.add("cancel");
                    }
                };
        var subscriber =
                new Flow.Subscriber<String>() {
                    @Override
                    public void onSubscribe(Flow.Subscription given) {
                        events.add("subscribed");
                    }

                    @Override
                    public void onNext(String item) {
                        events.add(item);
                        taker.accept(item);
                    }

                    @Override
                    public void onError(Throwable why) {
                        events.add(why.getClass());
                    }

                    @Override
                    public void onComplete() {
                        events.add("completed");
                    }
                };
        var made = new FlowSubscription<String>(Runnable::run, subscriber, source);
        made.begin();
        return made;
    }

    /** What has happened since the last time. */
    private List<Object> news() {
        List<Object> news = List.copyOf(events);
        events.clear();
        return news;
    }

    @Test
    void theSourceIsAskedForMoreOnceAllIsTakenAndMoreIsRequested() {
        assertEquals(List.of("begin", "subscribed"), news());
        subscription.request(2);
        subscription.request(1);
        assertEquals(List.of("more"), news());
        subscription.arrived("a");
        assertEquals(List.of("a", "more"), news());
        subscription.arrived("b");
        subscription.arrived("c");
        assertEquals(List.of("b", "more", "c"), news());
        subscription.arrived("d");
        assertEquals(List.of(), news());
        subscription.request(1);
        assertEquals(List.of("d"), news());
        subscription.request(1);
        assertEquals(List.of("more"), news());
    }

    @Test
    void theEndComesAfterAllThatWaits() {
        subscription.arrived("a");
        subscription.failed(LOST);
        assertEquals(List.of("begin", "subscribed"), news());
        subscription.request(5);
        assertEquals(List.of("a", NotDoneException.class), news());
        subscription.completed();
        subscription.request(5);
        assertEquals(List.of(), news());
    }

    @Test
    void anEndNeedsNoRequest() {
        subscription.completed();
        assertEquals(List.of("begin", "subscribed", "completed"), news());
    }

    @Test
    void aRequestForNothingIsAnErrorAndEndsTheSource() {
        for (long items : new long[] {0, -1, Long.MIN_VALUE}) {
            news();
            var fresh = subscribed(item -> {});
            fresh.request(items);
            fresh.arrived("a");
            assertEquals(
                    List.of("begin", "subscribed", IllegalArgumentException.class, "cancel"),
                    news());
        }
    }

    @Test
    void requestsAddUpWithoutEnd() {
        subscription.request(Long.MAX_VALUE);
        subscription.request(Long.MAX_VALUE);
        news();
        subscription.arrived("a");
        assertEquals(List.of("a", "more"), news());
    }

    @Test
    void noSignalFollowsACancellation() {
        subscription.request(5);
        subscription.cancel();
        news();
        subscription.arrived("a");
        subscription.failed(LOST);
        subscription.request(0);
        assertEquals(List.of(), news());
    }

    @Test
    void aSubscriberThatThrowsHasCancelled() {
        news();
        var broken =
                subscribed(item -> {
                    throw new IllegalStateException("on purpose");
                });
        broken.request(5);
        broken.arrived("a");
        broken.arrived("b");
        assertEquals(List.of("begin", "subscribed", "more", "a", "cancel"), news());
    }

    @Test
    void thereIsNoSubscriptionWithoutASubscriber() {
        assertThrows(
                NullPointerException.class,
                () -> new FlowSubscription<String>(Runnable::run, null, null));
    }
}
