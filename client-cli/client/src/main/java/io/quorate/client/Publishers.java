package io.quorate.client;

import io.quorate.client.internal.loop.FlowSubscription;
import io.quorate.client.internal.route.RoutedCall;

import java.util.Optional;
import java.util.concurrent.Flow;

/** Connects watches and range reads to the subscribers of Reactive Streams. */
final class Publishers {

    private Publishers() {}

    /** Gives each subscriber a watch of its own. */
    static Flow.Publisher<WatchUpdate> watch(KvClient client, WatchQuery query) {
        return subscriber -> new Updates(client, query, subscriber).subscription.begin();
    }

    /** Starts a range read for each subscriber. Fetches a page only when the subscriber asks. */
    static Flow.Publisher<RangePage> pages(KvClient client, RangeQuery query) {
        return subscriber -> new Pages(client, query, subscriber).subscription.begin();
    }

    private static final class Updates implements WatchCall.Sink, FlowSubscription.Source {

        private final FlowSubscription<WatchUpdate> subscription;
        private final RoutedCall<WatchCall> call;

        Updates(KvClient client, WatchQuery query, Flow.Subscriber<? super WatchUpdate> to) {
            subscription = new FlowSubscription<>(client.core.loop.callbacks, to, this);
            call = WatchCall.of(client, query, this);
        }

        @Override
        public void begin() {
            call.begin();
        }

        @Override
        public void more() {
            call.onCurrentLeg(WatchCall::resume);
        }

        @Override
        public void cancel() {
            call.cancelFromOutside();
        }

        @Override
        public void updated(WatchUpdate update) {
            subscription.arrived(update);
        }

        @Override
        public boolean hasCapacity() {
            return subscription.wantsMore();
        }

        @Override
        public void ended(KvException why) {
            subscription.failed(why);
        }
    }

    private static final class Pages implements RangeCall.Sink, FlowSubscription.Source {

        private final FlowSubscription<RangePage> subscription;
        private final KvClient client;
        private final RangeQuery query;
        private Optional<RoutedCall<RangeCall>> call = Optional.empty();

        Pages(KvClient client, RangeQuery query, Flow.Subscriber<? super RangePage> to) {
            this.subscription = new FlowSubscription<>(client.core.loop.callbacks, to, this);
            this.client = client;
            this.query = query;
        }

        @Override
        public void more() {
            if (call.isPresent()) {
                call.get().onCurrentLeg(range -> range.wantPage(client.options().timeoutNanos()));
            } else {
                call = Optional.of(client.calls.pages(query, this));
                call.get().begin();
            }
        }

        @Override
        public void cancel() {
            call.ifPresent(RoutedCall::cancelFromOutside);
        }

        @Override
        public boolean page(RangePage page) {
            subscription.arrived(page);
            return true;
        }

        @Override
        public void ended() {
            subscription.completed();
        }

        @Override
        public void failed(KvException why) {
            subscription.failed(why);
        }
    }
}
