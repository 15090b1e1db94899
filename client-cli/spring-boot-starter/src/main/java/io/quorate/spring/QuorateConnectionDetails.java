package io.quorate.spring;

import io.quorate.client.KvClient;

import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/**
 * How to reach a cluster. A bean of this type replaces the endpoints, TLS and credentials of {@code
 * quorate.*}. The keyspace and the timeout still come from there.
 */
@FunctionalInterface
public interface QuorateConnectionDetails extends ConnectionDetails {

    /** A new builder with the endpoints, and with TLS and credentials if the cluster needs them. */
    KvClient.Builder clientBuilder();
}
