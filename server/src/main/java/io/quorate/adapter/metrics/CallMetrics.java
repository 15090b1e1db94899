package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The metrics of client calls, under the usual gRPC server names. A method's metrics are registered
 * on its first call, so their number is bounded. Safe to share between threads.
 */
public final class CallMetrics {

    private record CallLabels(String service, String method, String code) {}

    private record Method(String service, String name) {}

    private record Unary(Counter handled, Timer duration) {}

    private static final String KV = "quorate.v1.Kv";
    private static final String ETCD_KV = "etcdserverpb.KV";

    private static final List<Method> READS =
            List.of(new Method(KV, "Get"), new Method(ETCD_KV, "Range"));
    private static final List<Method> WRITES =
            List.of(
                    new Method(KV, "Put"),
                    new Method(KV, "Delete"),
                    new Method(KV, "Update"),
                    new Method(KV, "Txn"),
                    new Method(KV, "MultiTxn"),
                    new Method(ETCD_KV, "Put"),
                    new Method(ETCD_KV, "DeleteRange"),
                    new Method(ETCD_KV, "Txn"));

    private final Meters meters;
    private final Map<CallLabels, Unary> unary = new ConcurrentHashMap<>();
    private final Map<CallLabels, Counter> handled = new ConcurrentHashMap<>();
    private final Map<Method, Timer> durations = new ConcurrentHashMap<>();
    private final Map<String, Counter> rejections = new ConcurrentHashMap<>();
    private final Pipelined reads;
    private final Pipelined writes;

    CallMetrics(Meters meters) {
        this.meters = meters;
        reads = pipelined("read");
        writes = pipelined("write");
    }

    private record Pipelined(Counter operations, Timer duration) {

        LoadStats load() {
            return LoadStats.of((long) operations.count(), duration);
        }

        void record(int count, long nanos) {
            operations.increment(count);
            duration.record(nanos, TimeUnit.NANOSECONDS);
        }
    }

    private Pipelined pipelined(String kind) {
        return new Pipelined(
                meters.counter(
                        "quorate.server.pipeline.operations",
                        "Operations of pipelines that were answered",
                        Tags.of("kind", kind)),
                meters.histogram(
                        "quorate.server.pipeline.duration",
                        "Of what is answered at once, the longest that one has waited",
                        Tags.of("kind", kind)));
    }

    /** The number of reads since the node started, and how long they took. */
    public LoadStats reads() {
        return reads.load().plus(single("Get"));
    }

    public LoadStats writes() {
        return writes.load().plus(single("Put")).plus(single("Delete"));
    }

    private LoadStats single(String method) {
        Timer timer = durations.get(new Method(KV, method));
        return timer == null ? LoadStats.NONE : LoadStats.of(timer.count(), timer);
    }

    /** All reads of keys, by any API. A range is a stream, so it is counted but not timed. */
    public LatencyHistogram readHistogram() {
        long ranges = 0;
        for (var calls : handled.entrySet()) {
            if (calls.getKey().service().equals(KV) && calls.getKey().method().equals("Range"))
                ranges += (long) calls.getValue().count();
        }
        return histogram(READS, reads, ranges);
    }

    /** All writes of keys and all transactions, by any API. */
    public LatencyHistogram writeHistogram() {
        return histogram(WRITES, writes, 0);
    }

    private LatencyHistogram histogram(List<Method> methods, Pipelined pipelined, long untimed) {
        List<Timer> timers = new ArrayList<>(List.of(pipelined.duration()));
        long count = untimed + (long) pipelined.operations().count();
        for (Method method : methods) {
            Timer timer = durations.get(method);
            if (timer == null) continue;
            timers.add(timer);
            count += timer.count();
        }
        return LatencyHistogram.of(count, timers);
    }

    public void handled(String service, String method, String code) {
        handled.computeIfAbsent(new CallLabels(service, method, code), this::counter).increment();
    }

    /** Counts a finished unary call, and records its duration. */
    public void handled(String service, String method, String code, long nanos) {
        Unary meters = unary.computeIfAbsent(new CallLabels(service, method, code), this::unary);
        meters.handled().increment();
        meters.duration().record(nanos, TimeUnit.NANOSECONDS);
    }

    private Unary unary(CallLabels ended) {
        var method = new Method(ended.service(), ended.method());
        return new Unary(counter(ended), durations.computeIfAbsent(method, this::duration));
    }

    public void commandRejected(String reason) {
        rejections.computeIfAbsent(reason, this::rejections).increment();
    }

    private Counter rejections(String reason) {
        return meters.counter(
                "quorate.server.commands.refused",
                "Commands that the state had an objection to",
                Tags.of("reason", reason));
    }

    private Counter counter(CallLabels ended) {
        return meters.counter(
                "grpc.server.handled",
                "Calls that ended, by how",
                labels(ended.service(), ended.method()).and("grpc_code", ended.code()));
    }

    private Timer duration(Method method) {
        return meters.histogram(
                "grpc.server.handling",
                "What calls of one request and one answer took, from their headers to their end",
                labels(method.service(), method.name()));
    }

    private static Tags labels(String service, String method) {
        return Tags.of("grpc_service", service, "grpc_method", method);
    }

    /** Records pipelined reads that were answered together, with the latency of the oldest. */
    public void pipelinedReads(int count, long nanos) {
        reads.record(count, nanos);
    }

    /** Records pipelined writes that were answered together, with the latency of the oldest. */
    public void pipelinedWrites(int count, long nanos) {
        writes.record(count, nanos);
    }
}
