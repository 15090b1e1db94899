package io.quorate.api.forward;

import io.quorate.replica.api.Failure;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The streams that a forwarder has open, so that a shutdown can end them in order. */
final class ForwardedStreams {

    private final Set<ForwardedCall<?, ?>> open = new LinkedHashSet<>();
    private boolean isStopping;

    /** Keeps a call until it ends, if it is a stream. */
    void track(ForwardedCall<?, ?> call) {
        if (call.isUnary()) return;
        open.add(call);
        call.onEnd(() -> open.remove(call));
    }

    boolean isStopping() {
        return isStopping;
    }

    /** Ends each stream once its pending requests are answered, so that no write is cut off. */
    void stop() {
        isStopping = true;
        List.copyOf(open).forEach(stream -> stream.endEarly(new Failure.ShuttingDown()));
    }
}
