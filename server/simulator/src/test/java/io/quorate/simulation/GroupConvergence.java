package io.quorate.simulation;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.command.Digest;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Usage;
import io.quorate.core.engine.Members;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.StoredValues;
import io.quorate.core.state.digest.DigestScan;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.mvcc.RangeCursor;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.state.table.StoredClient;
import io.quorate.core.state.table.StoredLease;
import io.quorate.core.store.Store;
import io.quorate.replica.api.ReplicaStatus;
import io.quorate.replica.history.HistoryStatus;
import io.quorate.simulation.check.KeyspaceCheck;
import io.quorate.simulation.check.ResponseCheck;
import io.quorate.simulation.client.Operation;
import io.quorate.simulation.client.SimulatedCaller;
import io.quorate.simulation.client.SimulatedClient;
import io.quorate.simulation.client.WrittenValues;
import io.quorate.simulation.model.StateModel;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.node.SimulatedReplica;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedGroup;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Checks that one group makes progress and converges when the faults are over. */
final class GroupConvergence {

    /** Within this a healed majority acknowledges a new write. */
    private static final long PROGRESS_NANOS_MAX = 20_000_000_000L;

    private static final long PROBE_TIMEOUT_NANOS = 2_000_000_000L;

    /** Together far more than the segments and tails of any run. */
    private static final int FILLING_WRITES_MAX = 4_000;

    /** The tightest leader of a run still takes a value of this size. */
    private static final int FILLING_BYTES = 1_500;

    private final SimulatedGroup group;
    private final SimulatedCluster cluster;
    private final World world;
    private final ResponseCheck responseCheck;
    private final ProgressWaiter waiter;
    private final Map<Long, Digest> digests = new TreeMap<>();
    private final Set<NodeId> restful = new TreeSet<>();

    GroupConvergence(SimulatedGroup group, SimulatedCluster cluster) {
        this.group = group;
        this.cluster = cluster;
        world = group.world();
        responseCheck = group.responseCheck();
        waiter = new ProgressWaiter(group, cluster);
    }

    /** Begins to write, and says whether a write was acknowledged. */
    BooleanSupplier probe() {
        var prober = new Prober(group.guest(cluster), 0);
        prober.next();
        return prober::isDone;
    }

    /** A write that begins now is acknowledged soon. */
    void requireProgress(String who) {
        waiter.until(who + " that makes progress", probe(), PROGRESS_NANOS_MAX);
    }

    /** The same, for as long as these nodes are a quorum of all members that may count. */
    void requireProgressOf(List<SimulatedHost> healed) {
        var ids = new TreeSet<>(healed.stream().map(SimulatedHost::id).toList());
        BooleanSupplier isDone = probe();
        waiter.until(
                "a healed quorum that makes progress",
                () -> isDone.getAsBoolean() || !group.memberships().isQuorumOfAllLive(ids),
                PROGRESS_NANOS_MAX);
    }

    /**
     * All members come to the state of the true history, and nothing is left to do.
     *
     * @param isRemoved whether the cluster has removed a node. A placed group keeps that node's
     *     replica until there is a target for it, though the node may never have heard of the group
     */
    void requireConverged(Predicate<NodeId> isRemoved) {
        waiter.until("an end of all transactions", world.history().state().txns()::isIdle);
        waiter.until("an end of all leases and clients", this::isAllOver);
        waiter.until("equal nodes", () -> areAllEqual(isRemoved));
        waiter.until("watchers that are shown all", this::areWatchersThrough);
        waiter.until("a past that is removed", this::isAllRemoved);
        waiter.until("an end of all requests", this::areRequestsOver);
        Members members = group.memberships().committedMembers();
        requireWhole(host -> members.find(members.idOn(host.id())).isPresent());
    }

    /** Only this group writes, until a node has deleted all segments that its journal has now. */
    void requireTurnover(SimulatedHost host) {
        String newest = host.storage().segments().getLast();
        SimulatedClient client = group.guest(cluster);
        for (int i = 0; host.storage().segments().contains(newest); i++) {
            InvariantViolation.require(
                    i < FILLING_WRITES_MAX,
                    "quiet or ended groups keep the journal of %s",
                    host.id());
            var prober = new Prober(client, FILLING_BYTES);
            prober.next();
            waiter.until("a write", prober::isDone);
            // A node that gets one snapshot after the other writes nothing to its journal.
            long written = world.history().applied();
            waiter.until(
                    "a node that keeps up",
                    () -> !holds(host) || replica(host).status().appliedIndex() >= written);
        }
        world.hit(Situation.QUIET_GROUPS_FREED_THE_JOURNAL);
    }

    /** The states of these nodes are right, as far as each has come. */
    void requireWhole(Predicate<SimulatedHost> isMeant) {
        if (group.hasEnded()) return;
        for (SimulatedHost host : cluster.hosts()) {
            if (holds(host) && !host.isGone() && isMeant.test(host)) requireMatchesModel(host);
        }
    }

    private boolean holds(SimulatedHost host) {
        return host.isUp() && host.replica(world.group()).isPresent();
    }

    private SimulatedReplica replica(SimulatedHost host) {
        return host.replica(world.group()).orElseThrow();
    }

    /** Writes until a write is acknowledged. */
    private final class Prober {

        private final SimulatedCaller caller;
        private final int bytes;
        private boolean isDone;

        Prober(SimulatedClient client, int bytes) {
            this.bytes = bytes;
            caller =
                    new SimulatedCaller(
                            client,
                            world,
                            responseCheck,
                            client.number(),
                            Optional.empty(),
                            (operation, reply) -> {
                                if (reply.isPresent()) isDone = true;
                                else world.scheduler().after(1_000_000, this::next);
                            });
        }

        void next() {
            if (group.hasEnded()) return;
            Bytes value = WrittenValues.of(responseCheck.next(), bytes);
            var request = new Operation.Request.Put(Bytes.utf8("probe"), value);
            caller.call(request, Optional.empty(), PROBE_TIMEOUT_NANOS);
        }

        boolean isDone() {
            return isDone;
        }
    }

    private boolean areWatchersThrough() {
        return group.watchers().areThrough(world.history().revisionAt(world.history().applied()));
    }

    /**
     * Each node has had a moment without a request: nobody waits there for ever. Whoever watches
     * opens streams to the end, so that it need not be one moment for all.
     */
    private boolean areRequestsOver() {
        for (SimulatedHost host : cluster.hosts()) {
            boolean hasNone = !holds(host) || replica(host).status().requestsInFlight() == 0;
            if (hasNone) restful.add(host.id());
        }
        return restful.size() == cluster.hosts().size();
    }

    /** Nobody keeps them any more, so their time comes. */
    private boolean isAllOver() {
        StateModel state = world.history().state();
        return state.leases().isEmpty() && state.clients().isEmpty();
    }

    /**
     * All members are where history is, with nothing of deleted keyspaces left, and no change of
     * the membership hangs in the middle.
     */
    private boolean areAllEqual(Predicate<NodeId> isRemoved) {
        long last = world.history().committed();
        Members members = world.invariants().memberships().committedMembers();
        if (members.isJoint()) return false;
        for (SimulatedHost host : cluster.hosts()) {
            boolean isMember =
                    members.isEmpty() || members.find(members.idOn(host.id())).isPresent();
            if (!isMember || host.isGone() || (isRemoved.test(host.id()) && !holds(host))) continue;
            if (!holds(host) || host.storage().states(world.group()).isCorrupt()) return false;
            ReplicaStatus status = replica(host).status();
            if (status.appliedIndex() != last || status.engine().lastIndex() != last) return false;
            if (replica(host).state().nextDeadline().isPresent()) return false;
        }
        return true;
    }

    /** Nodes that have come as far as each other hold the same, in every row that counts. */
    private void requireAlike(SimulatedHost host) {
        KeyValueMachine state = replica(host).state();
        try (DigestScan scan = state.view().scan()) {
            while (scan.readMore(Long.MAX_VALUE)) {}
            Digest other = digests.putIfAbsent(state.applied().index(), scan.digest());
            InvariantViolation.require(
                    scan.digest().equals(state.digest())
                            && (other == null || other.equals(scan.digest())),
                    "%s holds rows that come to %s, says that they come to %s, and another has %s",
                    host.id(),
                    scan.digest(),
                    state.digest(),
                    other);
        }
    }

    /** Nobody keeps anything of the past that is given up. */
    private boolean isAllRemoved() {
        for (SimulatedHost host : cluster.hosts()) {
            if (!holds(host) || host.isGone()) continue;
            HistoryStatus history = replica(host).status().history();
            if (history.removed() < history.compacted()) return false;
            requireRemoved(host);
            if (history.rows() > 0) world.hit(Situation.PAST_REMOVED);
        }
        return true;
    }

    private void requireRemoved(SimulatedHost host) {
        try (KeyValueView view = replica(host).state().view()) {
            int left = view.purgePage(ChangeId.first(0), 1).rows();
            InvariantViolation.require(left == 0, "%s says that all is removed", host.id());
            if (StoredValues.requireNoOrphans(view.store(), view.compactedRevision()) > 0)
                world.hit(Situation.VALUES_SEPARATED);
        }
    }

    /** The node's state is what history makes of it, as far as the node has come. */
    private void requireMatchesModel(SimulatedHost host) {
        requireAlike(host);
        long appliedIndex = replica(host).status().appliedIndex();
        Map<Bytes, Bytes> held = new TreeMap<>();
        try (KeyValueView view = replica(host).state().view();
                RangeCursor cursor = view.range(Keyspaces.DEFAULT, Bytes.EMPTY, Bytes.EMPTY)) {
            for (KeyVersion each : cursor.next(Integer.MAX_VALUE, Integer.MAX_VALUE).versions()) {
                held.put(each.key(), each.version().value());
            }
            var _ = StoredValues.requireReachable(view.store(), view.compactedRevision());
            long revision = world.history().revisionAt(appliedIndex);
            InvariantViolation.require(
                    view.revision() == revision
                            && held.equals(world.history().state().keys().allAt(revision)),
                    "%s holds other keys than history at revision %d",
                    host.id(),
                    revision);
        }
        requireCounted(host, held);
        requireKeyspaces(host);
        if (appliedIndex == world.history().applied()) requireTables(host);
    }

    /** Who has come as far as anybody has the clients and the leases of the committed history. */
    private void requireTables(SimulatedHost host) {
        Store store = replica(host).store();
        StateModel state = world.history().state();
        requireSame(host, "clients", StoredClient.in(store), state.clients().all());
        requireSame(host, "leases", StoredLease.in(store), state.leases().all());
    }

    private static void requireSame(
            SimulatedHost host, String what, Object held, Object ofHistory) {
        InvariantViolation.require(
                held.equals(ofHistory),
                "%s has the %s %s, and not %s",
                host.id(),
                what,
                held,
                ofHistory);
    }

    private void requireKeyspaces(SimulatedHost host) {
        KeyValueMachine state = replica(host).state();
        var check = new KeyspaceCheck(host.id(), state, world.history().state());
        check.requireMatchesModel();
        if (state.nextDeadline().isEmpty()) check.requireRemoved();
    }

    /** What the default keyspace is said to hold is what it holds. */
    private void requireCounted(SimulatedHost host, Map<Bytes, Bytes> held) {
        long bytes = 0;
        for (var each : held.entrySet()) bytes += each.getKey().size() + each.getValue().size();
        Usage said =
                host.replica(world.group())
                        .flatMap(it -> it.state().keyspaces().named(Keyspaces.DEFAULT_NAME))
                        .map(Keyspace::usage)
                        .orElseThrow();
        InvariantViolation.require(
                said.equals(new Usage(held.size(), bytes)),
                "%s counts %s, and holds %d keys of %d bytes",
                host.id(),
                said,
                held.size(),
                bytes);
    }
}
