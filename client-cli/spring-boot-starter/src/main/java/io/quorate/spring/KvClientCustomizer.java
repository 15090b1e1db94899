package io.quorate.spring;

import io.quorate.client.KvClient;

/** A bean that changes how the {@link KvClient} bean is built, after the settings are applied. */
@FunctionalInterface
public interface KvClientCustomizer {

    /** Changes the builder, for example to add interceptors. */
    void customize(KvClient.Builder builder);
}
