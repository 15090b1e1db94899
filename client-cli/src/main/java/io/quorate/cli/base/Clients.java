package io.quorate.cli.base;

import io.quorate.cli.output.Streams;
import io.quorate.client.Batching;
import io.quorate.client.KvClient;
import io.quorate.client.RequestOptions;
import io.quorate.client.Transport;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Opens and closes the {@link KvClient}s that kvctl's commands use. Thread-safe. */
public final class Clients implements AutoCloseable {

    /**
     * The maximum number of open clients. At this limit, all clients are closed before a new client
     * is opened. The limit is rarely reached, because most commands in kvctl's shell have the same
     * settings and share a client.
     */
    private static final int OPEN_MAX = 8;

    /** How a client connects. Commands with equal settings can share their connections. */
    record Settings(
            List<String> endpoints,
            Optional<Path> tlsDirectory,
            Login login,
            Transport transport,
            Batching batching) {

        private KvClient build(RequestOptions options, Streams streams) {
            var builder =
                    KvClient.builder()
                            .endpoints(endpoints)
                            .options(options)
                            .transport(transport)
                            .batching(batching);
            tlsDirectory.map(SecretFiles::tls).ifPresent(builder::tls);
            login.credentials(streams).ifPresent(builder::credentials);
            return builder.build();
        }
    }

    private final Map<Settings, KvClient> open = new LinkedHashMap<>();
    private final boolean isPooled;

    private Clients(boolean isPooled) {
        this.isPooled = isPooled;
    }

    /** Opens a new client for each command, for a process that runs only one command. */
    public static Clients perCommand() {
        return new Clients(false);
    }

    /** Keeps clients open, with their connections, from one command to the next. */
    public static Clients pooled() {
        return new Clients(true);
    }

    /**
     * A client for one command.
     *
     * @param streams where to ask for a password
     * @throws IllegalArgumentException if an endpoint, a file or the login is invalid
     */
    synchronized KvClient open(Settings settings, RequestOptions options, Streams streams) {
        if (!open.containsKey(settings) && open.size() == OPEN_MAX) close();
        return open.computeIfAbsent(settings, _ -> settings.build(options, streams)).with(options);
    }

    /** Releases the client after its command has finished. */
    void release() {
        if (!isPooled) close();
    }

    /** Closes all clients and ends their calls. The next command opens a new client. */
    @Override
    public synchronized void close() {
        open.values().forEach(KvClient::close);
        open.clear();
    }
}
