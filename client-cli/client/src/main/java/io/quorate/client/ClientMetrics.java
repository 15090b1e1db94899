package io.quorate.client;

import io.grpc.MethodDescriptor;

/**
 * Counts what a client does, for {@link KvClient.Builder#metrics}. This class refers to no metrics
 * library, so a program without one can load it. Thread-safe.
 */
public abstract sealed class ClientMetrics permits MicrometerMetrics, NoMetrics {

    /** Counts a call when it completes. */
    abstract <T> Completion<? super T> counting(
            MethodDescriptor<?, ?> method, Completion<? super T> completion);

    /** Counts a connection that replaces an earlier one. */
    abstract void reconnected();

    /** Counts the loss of a lease that the client renewed, with any lock or leadership on it. */
    abstract void leaseLost();

    /** Counts a cache hit or miss. */
    abstract void cacheRead(boolean isHit);

    /** Counts the start of a cache's full load. */
    abstract void cacheLoaded();
}
