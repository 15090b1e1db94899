package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.quorate.adapter.tls.NodeTls;
import io.quorate.adapter.tls.Port;
import io.quorate.core.NodeId;
import io.quorate.core.clock.Estimate;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.ReplicaStatus;

import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The Prometheus metrics of a node. Most are read from a {@link NodeSample} that is made once for
 * each scrape, so they cost nothing between scrapes. The others are recorded once for each fsync,
 * batch, call or event, and never for each operation. Safe to share between threads.
 */
public final class NodeMetrics implements AutoCloseable {

    private final CoarseClock clock = new CoarseClock();
    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT, new PrometheusRegistry(), clock);
    private final Meters meters = new Meters(registry);
    private final JvmGcMetrics collections = new JvmGcMetrics();
    private final LogGrowthTracker logGrowth = new LogGrowthTracker();
    private final Map<CountedEvent, Counter> counters = new EnumMap<>(CountedEvent.class);
    private final Timer turn;
    private final Timer snapshotSend;
    private final Timer snapshotInstall;
    private final DiskMetrics disk = new DiskMetrics(meters);
    private final PeerMetrics peers;
    private final CallMetrics calls = new CallMetrics(meters);
    private final KeyspaceMetrics keyspaces = new KeyspaceMetrics(meters);
    private volatile Supplier<ReplicaStatus> status = NodeMetrics::nothingYet;
    private volatile Supplier<NodeSample> source = NodeMetrics::nothingYet;
    private volatile Optional<NodeSample> scraped = Optional.empty();
    private volatile long earlierRingLosses;

    /**
     * Creates the metrics of a node. They can be recorded at once, and scraped after {@link
     * #watch}.
     *
     * @param version the release
     */
    public NodeMetrics(NodeId node, String version) {
        turn =
                meters.histogram(
                        "quorate.server.turn.duration",
                        "What a turn of the replica takes of the loop, applying included");
        snapshotSend = timer("quorate.snapshot.send.duration", "From a need to its end");
        snapshotInstall = timer("quorate.snapshot.install.duration", "From an offer to its end");
        for (CountedEvent event : CountedEvent.values())
            counters.put(event, meters.counter(event.metricName, event.help, Tags.empty()));
        meters.gauge(
                "quorate.server.info",
                "Always 1; who this is stands in the labels",
                Tags.of("node", node.name(), "version", version),
                () -> 1);
        peers = new PeerMetrics(node, meters, logGrowth, this::status);
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        collections.bindTo(registry);
        ProcessMetrics.register(meters);
        new SampleMetrics(meters, () -> scraped.orElseThrow()).register();
        RingMetrics.register(meters, () -> scraped.orElseThrow().stats(), () -> earlierRingLosses);
    }

    /** Starts the count of lost data in quorum keyspaces at {@code losses}, and not at zero. */
    public void countRingLossesFrom(long losses) {
        earlierRingLosses = losses;
    }

    public KeyspaceMetrics keyspaces() {
        return keyspaces;
    }

    private Timer timer(String name, String help) {
        return Timer.builder(name).description(help).register(registry);
    }

    /**
     * Registers the counters of log lines dropped because standard error was too slow ({@code
     * unread}) or by the rate limit ({@code suppressed}).
     */
    public void watchLog(LongSupplier unread, LongSupplier suppressed) {
        String name = "quorate.log.lines.dropped";
        String help = "Log lines that were not written";
        meters.counter(name, help, Tags.of("reason", "unread"), unread::getAsLong);
        meters.counter(name, help, Tags.of("reason", "rate"), suppressed::getAsLong);
    }

    /**
     * Registers the gauges for faults that keep a responsive node from working. {@code isRefused}
     * tells whether the other members reject this node because it lost its data directory.
     */
    public void watchFaults(BooleanSupplier isDiskStalled, BooleanSupplier isRefused) {
        meters.flag(
                "quorate.disk.wal.stalled",
                "1 while the disk hangs: records have waited a second, and none became durable",
                isDiskStalled);
        meters.flag(
                "quorate.server.is.refused",
                "1 if this node has lost its data directory, and takes no part in the cluster",
                isRefused);
    }

    /**
     * Registers the TLS metrics.
     *
     * @param exposed the ports that accept connections without TLS on a non-loopback address
     */
    public void watchTls(NodeTls tls, Collection<Port> exposed) {
        TlsMetrics.register(meters, tls, exposed);
    }

    /** Registers gauges for how far this node's wall clock is from the members' median. */
    public void watchClock(Supplier<Optional<Estimate>> offset) {
        meters.gauge(
                "quorate.clock.offset.seconds",
                "How far this node's clock is ahead of the members' median; NaN if unknown",
                () -> offset.get().map(estimate -> estimate.middle() / 1e6).orElse(Double.NaN));
        meters.gauge(
                "quorate.clock.error.seconds",
                "How far the true offset may be from that",
                () -> offset.get().map(estimate -> estimate.error() / 1e6).orElse(Double.NaN));
    }

    /** Registers the gauge that warns when old revisions of keys take up too much disk space. */
    public void watchHistory(BooleanSupplier isHigh) {
        meters.flag(
                "quorate.disk.history.high",
                "1 while history has taken a quarter of the space that it could take",
                isHigh);
    }

    /** Registers the metrics of authentication. No label names a user. */
    public void watchUsers(
            BooleanSupplier areOn, BooleanSupplier areRightsTooStale, LongSupplier passwordHashes) {
        meters.flag("quorate.auth.enabled", "1 while users are on", areOn);
        meters.flag(
                "quorate.auth.rights.too.stale",
                "1 while this node refuses users, because group 1 has had no leader for too long",
                () -> areOn.getAsBoolean() && areRightsTooStale.getAsBoolean());
        meters.counter(
                "quorate.auth.password.hashes",
                "Passwords that were checked by their slow hash",
                Tags.empty(),
                passwordHashes::getAsLong);
    }

    public void watchMerges(LongSupplier keysRead) {
        meters.counter(
                "quorate.server.merge.keys.read",
                "Keys read from partitions for ranges across them",
                Tags.empty(),
                keysRead::getAsLong);
    }

    public void watchAudit(BooleanSupplier isFailing, LongSupplier lostLines) {
        meters.flag("quorate.audit.failing", "1 while the audit log cannot be written", isFailing);
        meters.counter(
                "quorate.audit.lines.lost",
                "Lines that the audit log lacks",
                Tags.empty(),
                lostLines::getAsLong);
    }

    /** Registers the counter of refusals for one reason. Returns the action that increments it. */
    public Runnable refusals(Enum<?> reason) {
        String help = "Requests that were refused for their user's sake";
        return meters.counter("quorate.auth.refusals", help, Meters.label("reason", reason))
                ::increment;
    }

    /** Registers the sign-in counter for an outcome, and returns an action that increments it. */
    public Runnable signIns(Enum<?> outcome) {
        String help = "Attempts to sign in with a password";
        return meters.counter("quorate.auth.sign.ins", help, Meters.label("outcome", outcome))
                ::increment;
    }

    /**
     * Connects the metrics to the running node. From then on they can be scraped.
     *
     * @param status the replica's status. The event loop reads it several times a second, so it
     *     must be fast
     * @param now the node's sample; called once for each scrape, on the scrape thread
     */
    public void watch(
            Collection<NodeId> members, Supplier<ReplicaStatus> status, Supplier<NodeSample> now) {
        this.status = status;
        source = now;
        peers.members(members);
    }

    private static <T> T nothingYet() {
        throw new IllegalStateException("there is no node yet");
    }

    private ReplicaStatus status() {
        return scraped.map(NodeSample::replica).orElseGet(status);
    }

    /** Records how long a replica took for one round of handling its queued inputs. */
    public void turnTook(long nanos) {
        clock.update();
        turn.record(nanos, TimeUnit.NANOSECONDS);
        long now = System.nanoTime();
        if (logGrowth.isDue(now))
            logGrowth.record(now, status.get().engine().lastIndex(), disk.walBytesWritten());
    }

    public void count(CountedEvent event) {
        count(event, 1);
    }

    public void count(CountedEvent event, long times) {
        counters.get(event).increment((double) times);
    }

    public void leaderChanged(GroupId group) {
        count(CountedEvent.ANY_LEADER_CHANGED);
        if (group.isFirst()) count(CountedEvent.LEADER_CHANGED);
    }

    /** Counts reads that failed because this node had not caught up with their session tokens. */
    public void sessionWaitsFailed(int reads) {
        count(CountedEvent.READ_FAILED, reads);
        count(CountedEvent.SESSION_WAIT_FAILED, reads);
    }

    public void snapshotSent(long bytes, long nanos) {
        snapshotSend.record(nanos, TimeUnit.NANOSECONDS);
        count(CountedEvent.SNAPSHOT_BYTE_SENT, bytes);
    }

    public void snapshotInstalled(long bytes, long nanos) {
        snapshotInstall.record(nanos, TimeUnit.NANOSECONDS);
        count(CountedEvent.SNAPSHOT_BYTE_RECEIVED, bytes);
    }

    public PeerMetrics peers() {
        return peers;
    }

    public DiskMetrics disk() {
        return disk;
    }

    public CallMetrics calls() {
        return calls;
    }

    /** All metrics at one moment, in the Prometheus text format, version 0.0.4. */
    public String scrape() {
        scraped = Optional.of(source.get());
        try {
            clock.update();
            meters.refreshTables();
            return registry.scrape();
        } finally {
            scraped = Optional.empty();
        }
    }

    @Override
    public void close() {
        collections.close();
        registry.close();
    }
}
