package io.quorate.replica.standby;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogTail;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.placement.Sites;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.MemoryStore;
import io.quorate.replica.api.GroupReplica;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.node.Mailboxes;
import io.quorate.replica.placement.NodeReports;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;

/** A driver with its state machine, whose log stands still. The test carries its messages. */
final class StandbyNode implements StandbyHost, EngineView, GroupReplica {

    static final NodeId E1 = new NodeId("e1");
    static final NodeId W1 = new NodeId("w1");
    static final NodeId W2 = new NodeId("w2");
    static final NodeId W3 = new NodeId("w3");
    static final Members MEMBERS = Members.withoutAddresses(List.of(E1), List.of(W1, W2, W3));
    static final PromotionPlan PLAN =
            new PromotionPlan(
                    "west",
                    MEMBERS.promoted(List.of(W1, W2), 1),
                    new TreeMap<>(
                            Map.of(
                                    GroupId.FIRST,
                                    new PromotionPlan.Source(W1, 3, Optional.empty()))));
    static final long TIMEOUT_NANOS = 5_000_000_000L;
    static final Sites SITES =
            new Sites(
                    1,
                    new TreeMap<>(Map.of(E1, "east", W1, "west", W2, "west", W3, "west")),
                    TIMEOUT_NANOS,
                    OptionalLong.empty());

    record Sent(NodeId to, PeerMessage message) {}

    final NodeId id;
    final StandbyDriver driver;
    final KeyValueMachine state = new KeyValueMachine(new MemoryStore());
    final Queue<Sent> sent = new ArrayDeque<>();

    /** What has reached its replica. */
    final List<ReplicaInput> inputs = new ArrayList<>();

    /** Its uncommitted entries that are in memory. */
    LogTail tail = new LogTail(EngineKind.RAFT, List.of());

    /** Those that only its journal has. */
    List<Entry> unloaded = List.of();

    /** What it has stored last. */
    PromotionState stored;

    /** The directory that it has followed in an earlier run, if its state is behind that. */
    Optional<Directory> followed = Optional.empty();

    long durableCommit;
    boolean hasSpace = true;
    boolean isIntact = true;
    boolean isRemoved;
    private long nowNanos;

    StandbyNode(NodeId id, PromotionState stored) {
        this.id = id;
        this.stored = stored;
        apply(
                Entry.command(
                        1,
                        1,
                        CommandCodec.encode(new Command.RaiseVersion(ClusterVersion.NEWEST))));
        apply(MEMBERS.entry(1, 2));
        apply(Entry.command(1, 3, CommandCodec.encode(new Command.SetSites(SITES))));
        var config =
                new StandbyConfig(
                        id,
                        SITES.of(id),
                        Optional.empty(),
                        StandbyConfig.PERIOD_NANOS,
                        id.hashCode());
        driver = new StandbyDriver(config, this, stored);
        driver.register(GroupId.FIRST, id, this, state, this);
    }

    void apply(Entry entry) {
        assertEquals(1, state.apply(List.of(entry)).orElseThrow().size());
    }

    /** Lets one period pass. */
    void tick() {
        nowNanos += StandbyConfig.PERIOD_NANOS;
        driver.run(nowNanos);
    }

    void receive(NodeId from, PeerMessage message) {
        var replica =
                new Mailboxes() {
                    @Override
                    public void post(GroupId group, ReplicaInput input) {
                        inputs.add(input);
                    }

                    @Override
                    public void postAll(ReplicaInput input) {
                        inputs.add(input);
                    }
                };
        driver.intercept(replica).post(GroupId.FIRST, new ReplicaInput.FromPeer(from, message));
    }

    @Override
    public long nowNanos() {
        return nowNanos;
    }

    @Override
    public void post(GroupId group, ReplicaInput input) {
        inputs.add(input);
    }

    @Override
    public void send(GroupId group, NodeId to, PeerMessage message) {
        sent.add(new Sent(to, message));
    }

    @Override
    public Set<NodeId> connected() {
        return MEMBERS.ids();
    }

    @Override
    public Directory directory() {
        return followed.orElse(state.directory());
    }

    @Override
    public NodeReports reports() {
        return new NodeReports(this::nowNanos, _ -> false, 1);
    }

    @Override
    public Directory storedDirectory() {
        return state.directory();
    }

    @Override
    public Map<NodeId, String> announcedSites() {
        return SITES.byNode();
    }

    @Override
    public boolean isRemoved() {
        return isRemoved;
    }

    @Override
    public boolean hasSpace() {
        return hasSpace;
    }

    @Override
    public void store(PromotionState next, Runnable whenDurable) {
        stored = next;
        whenDurable.run();
    }

    @Override
    public void restart() {}

    @Override
    public EngineStatus.Role role() {
        return EngineStatus.Role.FOLLOWER;
    }

    @Override
    public long round() {
        return 1;
    }

    @Override
    public Optional<NodeId> leader() {
        return Optional.of(E1);
    }

    @Override
    public long commitIndex() {
        return state.applied().index();
    }

    @Override
    public long lastIndex() {
        return commitIndex();
    }

    @Override
    public LogTail tail() {
        return tail;
    }

    @Override
    public List<Entry> pollLog(long from, long to) {
        return unloaded.stream().filter(entry -> entry.index() == from).toList();
    }

    @Override
    public Members members() {
        return MEMBERS;
    }

    @Override
    public boolean leads() {
        return false;
    }

    @Override
    public void turn(long now, Queue<ReplicaInput> waiting) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long wakeNanos() {
        return Long.MAX_VALUE;
    }

    @Override
    public long durableCommit() {
        return durableCommit;
    }

    @Override
    public boolean isIntact() {
        return isIntact;
    }

    @Override
    public boolean isFrozen() {
        return driver.site().isIsolated();
    }

    @Override
    public int requestsInFlight() {
        return 0;
    }

    @Override
    public void refuse(ReplicaInput.Request request) {
        throw new UnsupportedOperationException();
    }
}
