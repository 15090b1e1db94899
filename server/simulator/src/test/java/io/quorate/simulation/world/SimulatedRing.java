package io.quorate.simulation.world;

import io.quorate.client.core.Input;
import io.quorate.client.core.Sent;
import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.command.Command;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.dynamo.api.Mutation;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.store.MemoryStore;
import io.quorate.core.store.Store;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.RingCallback;
import io.quorate.replica.dynamo.RingReplica;
import io.quorate.replica.dynamo.sim.CheckedRing;
import io.quorate.replica.dynamo.sim.RingMember;
import io.quorate.simulation.client.CallAttempt;
import io.quorate.simulation.client.ClientRequest;
import io.quorate.simulation.client.SimulatedClient;
import io.quorate.simulation.fault.FaultHealer;
import io.quorate.simulation.model.DirectoryModel;
import io.quorate.simulation.node.SimulatedHost;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** One ring of a run: its checks, each node's part in it, and the calls of its clients. */
public final class SimulatedRing {

    /** A client waits this much longer than the time that it gives to the member. */
    private static final long GRACE_NANOS = 100_000_000;

    private static final long DEFAULT_TIMEOUT_NANOS = 1_000_000_000;
    private static final long OPERATOR_NANOS = 2_000_000_000L;
    private static final int CLIENTS_FROM = 200;

    private final World world;
    private final KeyspaceLocation home;
    private final DirectoryModel directory;
    private final CheckedRing checks;
    private final List<Node> nodes = new ArrayList<>();
    private Optional<SimulatedClient> client = Optional.empty();
    private List<KeyspaceLocation> knownHomes = List.of();
    private Members knownMembers = Members.NONE;
    private boolean hasEnded;
    private int begun;
    private int openCalls;

    SimulatedRing(SimulatedGroup.Stage stage, World first, KeyspaceLocation home) {
        this.home = home;
        world = first.of(home.group());
        directory = first.history().state().keyspaces().directory();
        SplittableRandom random = world.randomness().of("ring", home.group().value());
        checks =
                new CheckedRing(
                        world.scheduler(),
                        random,
                        home.ring().orElseThrow(),
                        world.swarm().fastestClock());
        for (NodeId id : stage.ids()) nodes.add(new Node(id, nodes.size()));
        nodes.forEach(checks::add);
        follow();
        if (stage.plan().hasRingFeatures()) checks.enableFeatures();
        world.hit(Situation.RING_MADE);
    }

    public GroupId id() {
        return home.group();
    }

    public World world() {
        return world;
    }

    int keyspace() {
        return home.keyspace().id();
    }

    public CheckedRing checks() {
        return checks;
    }

    public Node node(SimulatedHost host) {
        return nodes.get(host.index());
    }

    /** Takes the ring and the voters from the true history, which a pass may have extended. */
    public void follow() {
        if (knownHomes.equals(directory.now()) && knownMembers.equals(directory.members())) return;
        knownHomes = directory.now();
        knownMembers = directory.members();
        Optional<KeyspaceLocation> now =
                knownHomes.stream().filter(each -> each.group().equals(id())).findAny();
        hasEnded = now.isEmpty();
        Members members =
                knownMembers.isEmpty()
                        ? world.invariants().memberships().committedMembers()
                        : knownMembers;
        now.flatMap(KeyspaceLocation::ring)
                .ifPresent(ring -> checks.update(ring, directory.current().hostsOf(ring, members)));
    }

    /** Whether the planner moves the ring's replicas. */
    public boolean isPlanned() {
        return directory.current().usesPlacement();
    }

    public boolean hasEnded() {
        follow();
        return hasEnded;
    }

    /** How many calls its clients have begun. */
    int begun() {
        return begun;
    }

    public boolean areCallersIdle() {
        return openCalls == 0;
    }

    /** Lets clients come while the faults last. Without this the ring is quiet. */
    public void begin(SimulatedCluster cluster, FaultHealer healer) {
        connect(cluster);
        BooleanSupplier goesOn = () -> !healer.areFaultsOver() && !hasEnded;
        checks.startClients(goesOn, _ -> {});
        if (checks.hasFeatures()) checks.startAlterations(goesOn, () -> alter(cluster));
    }

    /** The operator asks group 1's leader for other quorums and replicas. That may get lost. */
    public void alter(SimulatedCluster cluster) {
        var same = OptionalLong.empty();
        var limits =
                new Command.AlterKeyspace(
                        keyspace(), new KeyspaceLimits.Alteration(same, same, same));
        var alter = new Command.AlterRing(limits, Optional.of(checks.anyTarget()));
        cluster.leader().ifPresent(leader -> leader.propose(GroupId.FIRST, alter, () -> {}));
    }

    /** Begins to call some nodes, and says whether a quorum was both written and read. */
    public BooleanSupplier probe(
            SimulatedCluster cluster, List<SimulatedHost> at, int quorum, BooleanSupplier goesOn) {
        connect(cluster);
        return checks.probe(at.stream().map(SimulatedHost::id).toList(), quorum, goesOn);
    }

    /** The operator lets the ring go on without some of its removed holders. */
    public void giveUp(SimulatedHost leader, Ring ring, Predicate<NodeId> isAbsent) {
        for (NodeId leaver : ring.at(Ring.Stage.LEAVING)) {
            if (!isAbsent.test(leaver)) continue;
            checks.node(leaver).lostData();
            var left = new RingChange.Left(ring.seatOf(leaver).orElseThrow());
            leader.propose(GroupId.FIRST, new Command.ChangeRing(id(), left), () -> {});
        }
    }

    /** For the rest of the run, the operator lets the ring go on if all holders have lost rows. */
    public void acceptLosses(SimulatedCluster cluster) {
        if (hasEnded()) return;
        var recover = new Command.ChangeRing(id(), new RingChange.Recover());
        if (nodes.stream().anyMatch(RingMember::awaitsRecovery))
            cluster.leader().ifPresent(leader -> leader.propose(GroupId.FIRST, recover, () -> {}));
        world.scheduler().after(OPERATOR_NANOS, () -> acceptLosses(cluster));
    }

    /** Gives its clients new connections to the nodes. */
    public void connect(SimulatedCluster cluster) {
        client = Optional.of(cluster.client(world, CLIENTS_FROM + id().value()));
    }

    private static long timeoutNanos(RingRequest call) {
        return call.options().timeoutNanos() == 0
                ? DEFAULT_TIMEOUT_NANOS
                : call.options().timeoutNanos();
    }

    /** A node's part in the ring, through all its processes. */
    public final class Node extends RingMember {

        private final int index;
        private Optional<SimulatedHost> host = Optional.empty();
        private Store store = new MemoryStore();
        private Optional<RingReplica> resident = Optional.empty();

        private Node(NodeId id, int index) {
            super(checks, id);
            this.index = index;
        }

        public void opened(SimulatedHost at, Store live, RingReplica running) {
            host = Optional.of(at);
            store = live;
            resident = Optional.of(running);
        }

        /** The process has ended, or has dropped the ring. */
        public void closed() {
            resident = Optional.empty();
        }

        /** The disk is gone for good. */
        public void lost() {
            closed();
            store = new MemoryStore();
            lostData();
        }

        @Override
        protected Store store() {
            return store;
        }

        @Override
        protected Optional<RingReplica> replica() {
            return resident;
        }

        @Override
        protected boolean answersPingOf(NodeId asker) {
            return host.orElseThrow().answers(((Node) checks.node(asker)).index);
        }

        @Override
        public void call(RingRequest call, Consumer<RingReply> then) {
            call(call, () -> {}, then);
        }

        /** The client gives up at its deadline, and the call may still arrive or wait. */
        @Override
        protected void call(RingRequest call, Runnable atNode, Consumer<RingReply> then) {
            begun++;
            openCalls++;
            world.event("calls", index, begun, call);
            var exchange = new Exchange(call, atNode, then);
            var attempt =
                    new CallAttempt<>(client.orElseThrow().links().get(index), exchange, exchange);

            world.scheduler().after(timeoutNanos(call) + GRACE_NANOS, attempt::abandon);
            attempt.begin();
        }
    }

    /** One call on its way to a node, and its reply on the way back. */
    private final class Exchange implements ClientRequest<RingReply>, CallAttempt.Owner<RingReply> {

        private final RingRequest call;
        private final Runnable atNode;
        private final Consumer<RingReply> then;

        Exchange(RingRequest call, Runnable atNode, Consumer<RingReply> then) {
            this.call = call;
            this.atNode = atNode;
            this.then = then;
        }

        @Override
        public ReplicaInput.Request request(CallAttempt<RingReply> attempt) {
            long waited = attempt.waitedNanos();
            atNode.run();
            return new ReplicaInput.RingCall(
                    call,
                    new RingCallback() {
                        @Override
                        public void replied(RingReply reply) {
                            attempt.host().crashPoint();
                            atNode.run();
                            if (call instanceof RingRequest.Write
                                    && waited > timeoutNanos(call)
                                    && attempt.host().pausedNanos() >= waited)
                                requireRefused(reply);
                            attempt.reply(reply);
                        }

                        @Override
                        public void failed(Failure failure) {
                            replied(notDone(failure.toString()));
                        }
                    });
        }

        @Override
        public void answered(CallAttempt<RingReply> attempt, RingReply reply) {
            openCalls--;
            long fingerprint = reply.getClass().getSimpleName().hashCode();
            world.event("answered", attempt.host().index(), fingerprint, reply);
            switch (reply) {
                case RingReply.Done done -> {
                    world.hit(Situation.RING_WRITE_DONE);
                    if (!done.receipt().hints().isEmpty()) world.hit(Situation.RING_HINT_KEPT);
                    if (call instanceof RingRequest.Write write) count(write.mutation());
                }
                case RingReply.Found _ -> world.hit(Situation.RING_READ_DONE);
                case RingReply.Unknown _ -> world.hit(Situation.RING_CALL_UNKNOWN);
                case RingReply.Refused _, RingReply.Compared _ -> {}
            }
            then.accept(reply);
        }

        @Override
        public void ended(CallAttempt<RingReply> attempt, Input broken) {
            String why = broken.toString();
            answered(
                    attempt,
                    attempt.sent() == Sent.NEVER
                            ? notDone(why)
                            : new RingReply.Unknown(why, Optional.empty()));
        }

        private void count(Mutation done) {
            switch (done) {
                case Mutation.Increment _ -> world.hit(Situation.RING_COUNTER_INCREMENTED);
                case Mutation.Add _ -> world.hit(Situation.RING_ELEMENT_ADDED);
                case Mutation.Remove _ -> world.hit(Situation.RING_ELEMENT_REMOVED);
                default -> {}
            }
            if (checks.ring().target().isPresent() && checks.hasFeatures())
                world.hit(Situation.RING_WRITE_DONE_IN_AN_ALTERATION);
        }

        /** The write has waited past its deadline at a member that stood still. */
        private void requireRefused(RingReply reply) {
            world.hit(Situation.RING_WRITE_EXPIRED_IN_A_PAUSE);
            InvariantViolation.require(
                    reply instanceof RingReply.Refused, "the late %s is %s", call, reply);
        }

        private static RingReply notDone(String why) {
            return new RingReply.Refused(RingReply.Reason.SHUTTING_DOWN, why);
        }
    }
}
