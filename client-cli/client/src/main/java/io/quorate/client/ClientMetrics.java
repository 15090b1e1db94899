package io.quorate.client;

import io.grpc.MethodDescriptor;

/**
 * Counts what a client does, for {@link KvClient.Builder#metrics}. It names no library of metrics,
 * so a program without one can load it. Thread-safe.
 */
public abstract sealed class ClientMetrics permits MicrometerMetrics, NoMetrics {

    /** Counts a call when it completes. */
    abstract <T> Completion<? super T> counting(
            MethodDescriptor<?, ?> method, Completion<? super T> completion);

    /** A connection has taken the place of an earlier one. */
    abstract void reconnected();

    /** A lease that the client renewed is lost, and with it the lock or leadership that it held. */
    abstract void leaseLost();

    /** A cache has served a read from memory, or has passed it on. */
    abstract void cacheRead(boolean isHit);

    /** A cache begins to load all its keys. */
    abstract void cacheLoaded();
}
