package io.quorate.client;

import java.util.concurrent.Flow;

/** Connects one watch to one reactive subscriber. */
final class WatchPublisher implements WatchCall.Sink, FlowSubscription.Source {

    private final FlowSubscription<WatchUpdate> subscription;
    private volatile RoutedCall<WatchCall> call;

    WatchPublisher(ClientContext core, Flow.Subscriber<? super WatchUpdate> subscriber) {

        this.subscription = new FlowSubscription<>(core.callbacks(), subscriber, this);
    }

    void begin(RoutedCall<WatchCall> begun) {
        call = begun;
        subscription.begin();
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
