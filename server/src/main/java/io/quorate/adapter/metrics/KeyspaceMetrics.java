package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The calls of each tenant that have arrived at this node. Used on the event loop. */
public final class KeyspaceMetrics {

    private record Tenant(Counter succeeded, Counter failed, Counter delayed, Timer duration) {}

    private final Meters meters;
    private final Map<String, Tenant> tenants = new HashMap<>();

    KeyspaceMetrics(Meters meters) {
        this.meters = meters;
    }

    /** Counts a call. A stream has no duration. */
    public void handled(String keyspace, boolean isOk, OptionalLong nanos) {
        Tenant tenant = tenants.computeIfAbsent(keyspace, this::register);
        (isOk ? tenant.succeeded : tenant.failed).increment();
        if (nanos.isPresent()) tenant.duration.record(nanos.getAsLong(), TimeUnit.NANOSECONDS);
    }

    public void delayed(String keyspace) {
        tenants.computeIfAbsent(keyspace, this::register).delayed.increment();
    }

    private Tenant register(String keyspace) {
        Tags name = Tags.of("keyspace", keyspace);
        String help = "Calls of a tenant that have ended";
        return new Tenant(
                meters.counter("quorate.keyspace.calls", help, name.and("outcome", "ok")),
                meters.counter("quorate.keyspace.calls", help, name.and("outcome", "error")),
                meters.counter(
                        "quorate.keyspace.calls.delayed",
                        "Large calls of a tenant that waited for the sake of others",
                        name),
                meters.histogram(
                        "quorate.keyspace.call.duration",
                        "What a tenant's calls of one request and one answer took",
                        name));
    }

    /** The calls of a keyspace; empty if none has selected it here. */
    public Optional<LoadStats> calls(String keyspace) {
        return Optional.ofNullable(tenants.get(keyspace))
                .map(tenant ->
                        LoadStats.of(
                                (long) (tenant.succeeded.count() + tenant.failed.count()),
                                tenant.duration));
    }

    /** Removes the series of deleted keyspaces. */
    public void retain(Predicate<String> exists) {
        for (String keyspace : List.copyOf(tenants.keySet())) {
            if (exists.test(keyspace)) continue;
            Tenant gone = tenants.remove(keyspace);
            List.of(gone.succeeded, gone.failed, gone.delayed, gone.duration)
                    .forEach(meters::remove);
        }
    }
}
