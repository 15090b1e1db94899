package io.quorate.client;

import java.util.Optional;
import java.util.concurrent.Flow;
import java.util.function.Function;

/** The pages of a range for one subscriber. Each is read when the subscriber has requested it. */
final class RangePublisher implements RangeCall.Sink, FlowSubscription.Source {

    private final FlowSubscription<RangePage> subscription;
    private final long timeoutNanos;
    private final Function<RangeCall.Sink, RoutedCall<RangeCall>> reader;
    private Optional<RoutedCall<RangeCall>> call = Optional.empty();

    /**
     * @param timeoutNanos the time for each page
     * @param reader makes the call that reads the range
     */
    RangePublisher(
            ClientContext core,
            Flow.Subscriber<? super RangePage> subscriber,
            long timeoutNanos,
            Function<RangeCall.Sink, RoutedCall<RangeCall>> reader) {

        this.subscription = new FlowSubscription<>(core.callbacks(), subscriber, this);
        this.timeoutNanos = timeoutNanos;
        this.reader = reader;
    }

    void subscribe() {
        subscription.begin();
    }

    /** Does nothing: the read starts at the subscriber's first request. */
    @Override
    public void begin() {}

    @Override
    public void more() {
        if (call.isPresent()) {
            call.get().onCurrentLeg(range -> range.wantPage(timeoutNanos));
        } else {
            RoutedCall<RangeCall> first = reader.apply(this);
            call = Optional.of(first);
            first.begin();
        }
    }

    @Override
    public void cancel() {
        call.ifPresent(RoutedCall::cancelFromOutside);
    }

    @Override
    public void begun() {}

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
