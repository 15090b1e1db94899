package io.quorate.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.quorate.cli.output.FileErrors;
import io.quorate.wire.Address;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The metrics of {@code kvctl backup save --every}, served in Prometheus' text format. Thread-safe.
 */
final class BackupMetrics implements AutoCloseable {

    private final Duration interval;
    private final AtomicLong failures = new AtomicLong();
    private final Optional<HttpServer> server;
    private volatile Instant newest = Instant.EPOCH;
    private volatile int foreign;

    /** Serves {@code /metrics} at the address, if there is one. */
    BackupMetrics(Duration interval, Optional<Address> listen) throws IOException {
        this.interval = interval;
        server = listen.isPresent() ? Optional.of(serve(listen.get())) : Optional.empty();
    }

    private HttpServer serve(Address address) throws IOException {
        try {
            HttpServer http = HttpServer.create(address.toSocketAddress(), 0);
            http.createContext("/metrics", this::answer);
            http.setExecutor(Thread::startVirtualThread);
            http.start();
            return http;
        } catch (IOException failed) {
            String why = FileErrors.reason(failed);
            throw new IOException("cannot listen on " + address + ": " + why, failed);
        }
    }

    private void answer(HttpExchange exchange) throws IOException {
        byte[] bytes = page().getBytes(UTF_8);
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4");
            boolean isHead = exchange.getRequestMethod().equals("HEAD");
            exchange.sendResponseHeaders(200, isHead ? -1 : bytes.length);
            if (!isHead) exchange.getResponseBody().write(bytes);
        }
    }

    private String page() {
        return """
        # HELP quorate_backup_last_success_timestamp_seconds When the newest good backup began.
        # TYPE quorate_backup_last_success_timestamp_seconds gauge
        quorate_backup_last_success_timestamp_seconds %s
        # HELP quorate_backup_interval_seconds The time between two backups.
        # TYPE quorate_backup_interval_seconds gauge
        quorate_backup_interval_seconds %s
        # HELP quorate_backup_failures_total Attempts that failed.
        # TYPE quorate_backup_failures_total counter
        quorate_backup_failures_total %s
        # HELP quorate_backup_foreign_backups Backups of other histories at the destination.
        # TYPE quorate_backup_foreign_backups gauge
        quorate_backup_foreign_backups %s
        """
                .formatted(newest.getEpochSecond(), interval.toSeconds(), failures.get(), foreign);
    }

    /** Records the time of the newest backup; {@code Instant.EPOCH} means that there is none. */
    void setNewest(Instant time) {
        newest = time;
    }

    void setForeign(int backups) {
        foreign = backups;
    }

    void countFailure() {
        failures.incrementAndGet();
    }

    @Override
    public void close() {
        server.ifPresent(http -> http.stop(0));
    }
}
