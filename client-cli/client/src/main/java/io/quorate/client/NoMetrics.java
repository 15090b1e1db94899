package io.quorate.client;

import io.grpc.MethodDescriptor;

/** Counts nothing. */
final class NoMetrics extends ClientMetrics {

    @Override
    <T> Completion<? super T> counting(
            MethodDescriptor<?, ?> method, Completion<? super T> completion) {
        return completion;
    }

    @Override
    void reconnected() {}

    @Override
    void leaseLost() {}

    @Override
    void cacheRead(boolean isHit) {}

    @Override
    void cacheLoaded() {}
}
