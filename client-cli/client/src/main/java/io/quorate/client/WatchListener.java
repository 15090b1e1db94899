package io.quorate.client;

/**
 * Receives the updates of a watch, one call at a time, on the client's {@linkplain
 * KvClient.Builder#executor executor}. It may block, and may call the client. If it throws, the
 * watch ends, and {@link #ended} gets an exception whose cause is the one thrown.
 */
public interface WatchListener {

    /** Called with the changes of one revision, or with a progress notification. */
    void updated(WatchUpdate update);

    /** The watch has ended. The client calls this after {@link WatchSubscription#close} too. */
    void ended(KvException why);
}
