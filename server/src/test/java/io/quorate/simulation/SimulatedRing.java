package io.quorate.simulation;

import io.quorate.client.core.Input;
import io.quorate.client.core.Sent;
import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.command.Command;
import io.quorate.core.directory.Home;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Reply;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.store.MemoryStore;
import io.quorate.core.store.Store;
import io.quorate.replica.Arrival;
import io.quorate.replica.Failure;
import io.quorate.replica.RingAnswer;
import io.quorate.replica.quorum.CheckedRing;
import io.quorate.replica.quorum.QuorumResident;
import io.quorate.replica.quorum.RingMember;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** One ring of a run: its checks, each node's part in it, and the calls of its clients. */
final class SimulatedRing {

    /** A client waits this much longer than the time that it gives to the member. */
    private static final long GRACE_NANOS = 100_000_000;

    private static final long DEFAULT_TIMEOUT_NANOS = 1_000_000_000;
    private static final int CLIENTS_FROM = 200;

    private final World world;
    private final Home home;
    private final TrueDirectory directory;
    private final CheckedRing checks;
    private final List<Node> nodes = new ArrayList<>();
    private Optional<SimulatedClient> client = Optional.empty();
    private List<Home> knownHomes = List.of();
    private Members knownMembers = Members.NONE;
    private boolean hasEnded;
    private int begun;
    private int openCalls;

    SimulatedRing(SimulatedGroup.Stage stage, World first, Home home) {
        this.home = home;
        world = first.of(home.group());
        directory = first.ledger().state().keyspaces().directory();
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
        world.saw(Situation.RING_MADE);
    }

    GroupId id() {
        return home.group();
    }

    World world() {
        return world;
    }

    int keyspace() {
        return home.keyspace().id();
    }

    CheckedRing checks() {
        return checks;
    }

    Node node(SimulatedHost host) {
        return nodes.get(host.index());
    }

    /** Takes the ring and the voters from the true history, which a pass may have extended. */
    void follow() {
        if (knownHomes.equals(directory.now()) && knownMembers.equals(directory.members())) return;
        knownHomes = directory.now();
        knownMembers = directory.members();
        Optional<Ring> now =
                knownHomes.stream()
                        .filter(each -> each.group().equals(id()))
                        .findAny()
                        .flatMap(Home::ring);
        hasEnded = now.isEmpty();
        Members members =
                knownMembers.isEmpty()
                        ? world.invariants().memberships().committedMembers()
                        : knownMembers;
        now.ifPresent(ring -> checks.update(ring, members.voters()));
    }

    boolean hasEnded() {
        follow();
        return hasEnded;
    }

    /** How many calls its clients have begun. */
    int begun() {
        return begun;
    }

    boolean areCallersIdle() {
        return openCalls == 0;
    }

    /** Lets clients come while the faults last. Without this the ring is quiet. */
    void begin(Cluster cluster, Healing healing) {
        connect(cluster);
        checks.startClients(() -> !healing.areFaultsOver() && !hasEnded, _ -> {});
    }

    /** Begins to call some nodes, and says whether a quorum was both written and read. */
    BooleanSupplier probe(
            Cluster cluster, List<SimulatedHost> at, int quorum, BooleanSupplier goesOn) {
        connect(cluster);
        return checks.probe(at.stream().map(SimulatedHost::id).toList(), quorum, goesOn);
    }

    /** The operator lets the ring go on without some of its removed holders. */
    void giveUp(SimulatedHost leader, Ring ring, Predicate<NodeId> isAbsent) {
        for (NodeId leaver : ring.at(Ring.Stage.LEAVING)) {
            if (!isAbsent.test(leaver)) continue;
            checks.node(leaver).lostData();
            var left = new RingChange.Left(ring.seatOf(leaver).orElseThrow());
            leader.propose(GroupId.FIRST, new Command.ChangeRing(id(), left), () -> {});
        }
    }

    private void connect(Cluster cluster) {
        client = Optional.of(cluster.client(world, CLIENTS_FROM + id().value()));
    }

    private static long timeoutNanos(Call call) {
        return call.terms().timeoutNanos() == 0
                ? DEFAULT_TIMEOUT_NANOS
                : call.terms().timeoutNanos();
    }

    /** A node's part in the ring, through all its processes. */
    final class Node extends RingMember {

        private final int index;
        private Store store = new MemoryStore();
        private Optional<QuorumResident> resident = Optional.empty();

        private Node(NodeId id, int index) {
            super(checks, id);
            this.index = index;
        }

        void opened(Store live, QuorumResident running) {
            store = live;
            resident = Optional.of(running);
        }

        /** The process has ended, or has dropped the ring. */
        void closed() {
            resident = Optional.empty();
        }

        /** The disk is gone for good. */
        void lost() {
            closed();
            store = new MemoryStore();
            lostData();
        }

        @Override
        protected Store store() {
            return store;
        }

        @Override
        protected Optional<QuorumResident> resident() {
            return resident;
        }

        /** The client gives up at its deadline, and the call may still arrive or wait. */
        @Override
        protected void call(Call call, Consumer<Reply> then) {
            begun++;
            openCalls++;
            world.event("calls", index, begun, call);
            var exchange = new Exchange(call, then);
            var attempt =
                    new Attempt<>(client.orElseThrow().links().get(index), exchange, exchange);

            world.scheduler().after(timeoutNanos(call) + GRACE_NANOS, attempt::abandon);
            attempt.begin();
        }
    }

    /** One call on its way to a node, and its reply on the way back. */
    private final class Exchange implements Question<Reply>, Attempt.Owner<Reply> {

        private final Call call;
        private final Consumer<Reply> then;

        Exchange(Call call, Consumer<Reply> then) {
            this.call = call;
            this.then = then;
        }

        @Override
        public Arrival.Request request(Attempt<Reply> attempt) {
            long waited = attempt.waitedNanos();
            return new Arrival.RingCall(
                    call,
                    new RingAnswer() {
                        @Override
                        public void replied(Reply reply) {
                            attempt.host().burn();
                            if (call instanceof Call.Write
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
        public void answered(Attempt<Reply> attempt, Reply reply) {
            openCalls--;
            long fingerprint = reply.getClass().getSimpleName().hashCode();
            world.event("answered", attempt.host().index(), fingerprint, reply);
            switch (reply) {
                case Reply.Done done -> {
                    world.saw(Situation.RING_WRITE_DONE);
                    if (!done.receipt().hints().isEmpty()) world.saw(Situation.RING_HINT_KEPT);
                }
                case Reply.Found _ -> world.saw(Situation.RING_READ_DONE);
                case Reply.Unknown _ -> world.saw(Situation.RING_CALL_UNKNOWN);
                case Reply.Refused _ -> {}
            }
            then.accept(reply);
        }

        @Override
        public void ended(Attempt<Reply> attempt, Input broken) {
            String why = broken.toString();
            answered(
                    attempt,
                    attempt.sent() == Sent.NEVER
                            ? notDone(why)
                            : new Reply.Unknown(why, Optional.empty()));
        }

        /** The write has waited past its deadline at a member that stood still. */
        private void requireRefused(Reply reply) {
            world.saw(Situation.RING_WRITE_EXPIRED_IN_A_PAUSE);
            InvariantViolation.require(
                    reply instanceof Reply.Refused, "the late %s is %s", call, reply);
        }

        private static Reply notDone(String why) {
            return new Reply.Refused(Reply.Reason.SHUTTING_DOWN, why);
        }
    }
}
