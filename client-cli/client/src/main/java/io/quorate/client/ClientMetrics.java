package io.quorate.client;

import io.grpc.MethodDescriptor;
import io.quorate.client.core.Outcome;

import java.util.Optional;

/**
 * Counts what a client does, for {@link KvClient.Builder#metrics}. This class refers to no metrics
 * library, so a program without one can load it. Thread-safe.
 */
public abstract sealed class ClientMetrics permits MicrometerMetrics, ClientMetrics.None {

    /** Counts nothing. */
    static final class None extends ClientMetrics {}

    /** Wraps a completion, so that its call is counted when it ends. */
    <T> Completion<? super T> counting(
            MethodDescriptor<?, ?> method, Completion<? super T> completion) {
        return completion;
    }

    /** Records the duration of a call. Its {@code failure} is empty if it has succeeded. */
    void callEnded(MethodDescriptor<?, ?> method, Optional<Outcome> failure, long begunNanos) {}

    /** Counts a connection that replaces an earlier one. */
    void reconnected() {}

    /** Counts a lease lost despite keep-alives. Any lock or leadership tied to it is lost too. */
    void leaseLost() {}

    void cacheRead(boolean isHit) {}

    /** Counts each time that a cache starts loading all of its keys. */
    void cacheLoaded() {}
}
