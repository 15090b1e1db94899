package io.quorate.spring;

import io.quorate.client.KvClient;

import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;
import org.testcontainers.containers.Container;

import java.util.List;

/** Serves {@code @ServiceConnection} on a container of the image {@code quorate}. */
final class QuorateContainerConnectionDetailsFactory
        extends ContainerConnectionDetailsFactory<Container<?>, QuorateConnectionDetails> {

    private static final int CLIENT_PORT = 7101;

    QuorateContainerConnectionDetailsFactory() {
        super("quorate");
    }

    @Override
    protected QuorateConnectionDetails getContainerConnectionDetails(
            ContainerConnectionSource<Container<?>> source) {
        return new Details(source);
    }

    private static final class Details extends ContainerConnectionDetails<Container<?>>
            implements QuorateConnectionDetails {

        Details(ContainerConnectionSource<Container<?>> source) {
            super(source);
        }

        @Override
        public KvClient.Builder clientBuilder() {
            Container<?> container = getContainer();
            String address = container.getHost() + ":" + container.getMappedPort(CLIENT_PORT);
            return KvClient.builder().endpoints(List.of(address));
        }
    }
}
