package io.quorate.client.core;

import java.util.List;

/**
 * What a watch asks its driver to do.
 *
 * @param <E> an event
 */
public sealed interface WatchEffect<E> {

    /**
     * Open a stream at this endpoint.
     *
     * @param from the first revision to show; 0: that of the next change
     */
    record Open<E>(Endpoint to, long from) implements WatchEffect<E> {}

    /** Close the stream. The driver must still report when the stream has ended. */
    record Abandon<E>() implements WatchEffect<E> {}

    /** Give the caller all matching changes of one revision. */
    record Deliver<E>(long revision, List<E> events) implements WatchEffect<E> {}

    /**
     * Tell the caller that all events up to a revision have come. A new watch can begin after it.
     */
    record Progress<E>(long through) implements WatchEffect<E> {}

    /** Tell the caller why the watch has ended. */
    record Fail<E>(Failure failure) implements WatchEffect<E> {}
}
