package io.quorate.client.core;

import java.util.List;

/** What a watch asks its driver to do. {@code E} is the type of an event. */
public sealed interface WatchEffect<E> {

    /** Open a stream at this endpoint, starting at revision {@code from}; 0 for the next change. */
    record Open<E>(Endpoint to, long from) implements WatchEffect<E> {}

    /** Close the stream. The driver must still report when the stream has ended. */
    record Abandon<E>() implements WatchEffect<E> {}

    /** Give the caller all matching changes of one revision. */
    record Deliver<E>(long revision, List<E> events) implements WatchEffect<E> {}

    /** Tell the caller that all events up to a revision have come. A watch can resume after it. */
    record Progress<E>(long through) implements WatchEffect<E> {}

    record Fail<E>(Failure failure) implements WatchEffect<E> {}
}
