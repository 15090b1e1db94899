package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorate.adapter.tls.NodeTls;
import io.quorate.adapter.tls.Port;
import io.quorate.core.NodeId;
import io.quorate.core.clock.Estimate;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.ReplicaStatus;

import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The Prometheus metrics of a node. Most come from a {@link NodeSample} that is made once for each
 * scrape, and cost the node nothing. The others are recorded once for each sync, batch, call or
 * event, and never for each operation. Safe to share between threads.
 */
public final class NodeMetrics implements AutoCloseable {

    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Meters meters = new Meters(registry);
    private final JvmGcMetrics collections = new JvmGcMetrics();
    private final LogGrowthTracker logGrowth = new LogGrowthTracker();
    private final Timer turn;
    private final Counter leaderChanges;
    private final Counter campaigns;
    private final Counter stepDowns;
    private final Counter proposalsFailed;
    private final Counter readsFailed;
    private final Counter sessionWaitsFailed;
    private final Counter storeStalls;
    private final DiskMetrics disk = new DiskMetrics(meters, this::sample);
    private final GaugeTables tables = new GaugeTables(meters);
    private final LivenessMetrics liveness =
            new LivenessMetrics(meters, tables, () -> stats().liveness());
    private final GroupMetrics groups = new GroupMetrics(meters, tables, this::stats);
    private final PeerMetrics peers;
    private final CallMetrics calls = new CallMetrics(meters);
    private final UserMetrics users = new UserMetrics(meters);
    private final SnapshotMetrics snapshots = new SnapshotMetrics(meters);
    private final RepairMetrics repairs = new RepairMetrics(meters);
    private final DigestMetrics digests = new DigestMetrics(meters, repairs, this::stats);
    private volatile Supplier<ReplicaStatus> status = NodeMetrics::nothingYet;
    private volatile Supplier<NodeSample> source = NodeMetrics::nothingYet;
    private volatile Optional<NodeSample> scraped = Optional.empty();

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
        leaderChanges =
                server("leader.changes.seen", "How often the leader that this node knows changed");
        campaigns = server("campaigns", "How often this node stood for election");
        stepDowns = server("step.downs", "How often this node gave up its leadership");
        proposalsFailed = server("proposals.failed", "Proposals refused or abandoned");
        readsFailed = server("reads.failed", "Reads that had to wait and got no answer");
        sessionWaitsFailed =
                server("session.waits.failed", "Of these, reads that a session was too far for");
        storeStalls = server("store.stalls", "How often the store took no batch for a while");
        meters.gauge(
                "quorate.server.info",
                "Always 1; who this is stands in the labels",
                Tags.of("node", node.name(), "version", version),
                () -> 1);
        peers = new PeerMetrics(node, meters, logGrowth, this::status);
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        collections.bindTo(registry);
        ProcessMetrics.bindTo(registry);
    }

    /**
     * Registers the counters of dropped log lines.
     *
     * @param unread lines dropped because standard error was too slow
     * @param suppressed lines dropped by the rate limit
     */
    public void watchLog(LongSupplier unread, LongSupplier suppressed) {
        droppedLines("unread", unread);
        droppedLines("rate", suppressed);
    }

    /**
     * Registers the gauges for faults that keep a responsive node from working.
     *
     * @param isRefused whether the other members reject this node because it lost its data
     *     directory
     */
    public void watchFaults(BooleanSupplier isDiskStalled, BooleanSupplier isRefused) {
        meters.gauge(
                "quorate.disk.wal.stalled",
                "1 while the disk hangs: records have waited a second, and none became durable",
                () -> isDiskStalled.getAsBoolean() ? 1 : 0);
        meters.gauge(
                "quorate.server.is.refused",
                "1 if this node has lost its data directory, and takes no part in the cluster",
                () -> isRefused.getAsBoolean() ? 1 : 0);
    }

    /**
     * Registers the metrics of certificates and handshakes.
     *
     * @param exposed the ports that accept plain text on a non-loopback address
     */
    public void watchTls(NodeTls tls, Collection<Port> exposed) {
        TlsMetrics.bindTo(meters, tls, exposed);
    }

    /** Reports the offset of this node's wall clock. */
    public void watchClock(Supplier<Optional<Estimate>> offset) {
        ClockMetrics.bindTo(meters, offset);
    }

    /** Registers the gauge that warns when old revisions are filling the disk. */
    public void watchHistory(BooleanSupplier isHigh) {
        meters.gauge(
                "quorate.disk.history.high",
                "1 while history has taken a quarter of the space that it could take",
                () -> isHigh.getAsBoolean() ? 1 : 0);
    }

    private void droppedLines(String reason, LongSupplier count) {
        FunctionCounter.builder("quorate.log.lines.dropped", this, _ -> count.getAsLong())
                .description("Log lines that were not written")
                .tag("reason", reason)
                .register(registry);
    }

    private Counter server(String name, String help) {
        return meters.counter("quorate.server." + name, help);
    }

    /**
     * Connects the metrics to the running node. From then on they can be scraped.
     *
     * @param members the members of the cluster
     * @param status the replica's status. The event loop reads it several times a second, so it
     *     must be fast
     * @param now the node's sample; called once for each scrape, on the scrape thread
     */
    public void watch(
            Collection<NodeId> members, Supplier<ReplicaStatus> status, Supplier<NodeSample> now) {
        this.status = status;
        source = now;
        ServerMetrics.bindTo(meters, this::sample);
        SlotMetrics.bindTo(meters, this::stats);
        TxnMetrics.bindTo(meters, this::stats);
        StandbyMetrics.bindTo(meters, this::stats);
        StoreMetrics.bindTo(meters, tables, () -> sample().store());
        RingMetrics.bindTo(meters, tables, this::stats);
        peers.members(members);
    }

    private static <T> T nothingYet() {
        throw new IllegalStateException("there is no node yet");
    }

    /** The sample for the current scrape, or a new one. */
    private NodeSample sample() {
        return scraped.orElseGet(source);
    }

    private NodeStats stats() {
        return sample().stats();
    }

    private ReplicaStatus status() {
        return scraped.map(NodeSample::replica).orElseGet(status);
    }

    /** Records how long a replica took for one round of handling its queued inputs. */
    public void turnTook(long nanos) {
        turn.record(nanos, TimeUnit.NANOSECONDS);
        long now = System.nanoTime();
        if (logGrowth.isDue(now))
            logGrowth.record(now, status.get().engine().lastIndex(), disk.walBytesWritten());
    }

    /** Counts a leader change that this node has seen in a group. */
    public void leaderChanged(GroupId group) {
        groups.leaderChanged();
        if (group.isFirst()) leaderChanges.increment();
    }

    /** This node has begun to campaign in group 1. */
    public void campaignBegan() {
        campaigns.increment();
    }

    /** This node has stepped down in group 1. */
    public void steppedDown() {
        stepDowns.increment();
    }

    /** Proposals were refused or abandoned. */
    public void proposalsFailed(int count) {
        proposalsFailed.increment(count);
    }

    /** Reads ended without a response. */
    public void readsFailed(int count) {
        readsFailed.increment(count);
    }

    /**
     * Counts session reads that failed because this node had not caught up with their session
     * tokens.
     */
    public void sessionWaitsFailed(int count) {
        readsFailed(count);
        sessionWaitsFailed.increment(count);
    }

    /** Counts a write stall of the store. */
    public void storeStalled() {
        storeStalls.increment();
    }

    /** The work that the node has done since its start. */
    public LoadStats load() {
        return new LoadStats(calls.reads(), calls.writes(), disk.syncs());
    }

    /** The metrics of the other members. */
    public PeerMetrics peers() {
        return peers;
    }

    /** The metrics of all groups. */
    public GroupMetrics groups() {
        return groups;
    }

    /** The metrics of the failure detector. */
    public LivenessMetrics liveness() {
        return liveness;
    }

    /** The metrics of the disk. */
    public DiskMetrics disk() {
        return disk;
    }

    /** The metrics of clients' calls. */
    public CallMetrics calls() {
        return calls;
    }

    /** The metrics of users. */
    public UserMetrics users() {
        return users;
    }

    /** The metrics of snapshots. */
    public SnapshotMetrics snapshots() {
        return snapshots;
    }

    /** The metrics of digests. */
    public DigestMetrics digests() {
        return digests;
    }

    /** The metrics of repairs. */
    public RepairMetrics repairs() {
        return repairs;
    }

    /** All metrics at one moment, in the Prometheus text format, version 0.0.4. */
    public String scrape() {
        scraped = Optional.of(source.get());
        try {
            tables.refresh();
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
