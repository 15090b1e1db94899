package io.quorate.cli.base;

import io.quorate.client.Batching;
import io.quorate.client.KvClient;
import io.quorate.client.RequestOptions;
import io.quorate.client.Transport;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Opens and closes the clients of commands. */
public interface Clients {

    /**
     * A client for one command.
     *
     * @throws IllegalArgumentException if an endpoint is no address
     */
    KvClient open(
            List<String> endpoints, RequestOptions options, Transport transport, Batching batching);

    /** The client's command has finished. */
    void release(KvClient client);

    /** Aborts the client's command, and so its calls. May be called from any thread. */
    void abort(KvClient client);

    private static KvClient build(
            List<String> endpoints,
            RequestOptions options,
            Transport transport,
            Batching batching) {
        return KvClient.builder()
                .endpoints(endpoints)
                .options(options)
                .transport(transport)
                .batching(batching)
                .build();
    }

    /** Each command has a client of its own, because the process runs one command. */
    final class PerCommand implements Clients {

        @Override
        public KvClient open(
                List<String> endpoints,
                RequestOptions options,
                Transport transport,
                Batching batching) {
            return build(endpoints, options, transport, batching);
        }

        @Override
        public void release(KvClient client) {
            client.close();
        }

        @Override
        public void abort(KvClient client) {
            client.close();
        }
    }

    /** Keeps clients open, with their connections, from one command to the next. Thread-safe. */
    final class Pooled implements Clients, AutoCloseable {

        /** With more, all are closed: few commands name other endpoints. */
        private static final int OPEN_MAX = 8;

        private record Kind(List<String> endpoints, Transport transport, Batching batching) {}

        private final Map<Kind, KvClient> open = new LinkedHashMap<>();

        @Override
        public synchronized KvClient open(
                List<String> endpoints,
                RequestOptions options,
                Transport transport,
                Batching batching) {
            var kind = new Kind(List.copyOf(endpoints), transport, batching);
            if (!open.containsKey(kind) && open.size() == OPEN_MAX) close();
            return open.computeIfAbsent(kind, _ -> build(endpoints, options, transport, batching))
                    .with(options);
        }

        @Override
        public void release(KvClient client) {}

        /** The outstanding calls end with their client. The next command opens another. */
        @Override
        public void abort(KvClient client) {
            close();
        }

        @Override
        public synchronized void close() {
            open.values().forEach(KvClient::close);
            open.clear();
        }
    }
}
