package io.quorate.replica.txn;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.TxnId;
import io.quorate.core.command.TxnPart;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.txn.PartState;
import io.quorate.core.state.txn.Transaction;
import io.quorate.core.state.txn.TxnTable;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;
import io.quorate.replica.txn.TxnPlanner.StepName;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs two-phase commit on one node. It proposes the steps of the {@link TxnPlanner} in the groups
 * that the node leads, and responds to the callers whose transactions are complete. Only the event
 * loop may use this class.
 */
public final class TxnDriver {

    /**
     * The timeout of the voting phase of two-phase commit. It is shorter than the client's timeout,
     * so that the client learns of the abort.
     */
    public static final long VOTE_NANOS_MAX = 3_000_000_000L;

    /** How often completed transactions are removed in a batch, and failed steps are retried. */
    private static final long TICK_NANOS = 50_000_000;

    /** How long a caller waits for its transaction to complete before the outcome is unknown. */
    private static final long RESPONSE_NANOS_MAX = 30_000_000_000L;

    /** How much memory the transactions of all groups may take before new ones are refused. */
    private static final long OPEN_BYTES_MAX = 16 << 20;

    /** The least memory charged per transaction, so at most 2,048 fit in OPEN_BYTES_MAX. */
    private static final long TXN_BYTES_MIN = 8 << 10;

    /** The most bytes of transaction results that one run of the driver reads from the store. */
    private static final long RUN_BYTES_MAX = 16 << 20;

    private static final class Group {

        final EngineView engine;
        final KeyValueMachine state;
        final BooleanSupplier isTrusted;

        /** The steps that are proposed, and not yet applied or failed. */
        final Set<StepName> proposed = new LinkedHashSet<>();

        /** The commit protocol steps applied or failed in this tick. Retries wait for the next. */
        final Set<StepName> ended = new LinkedHashSet<>();

        /** The transactions that were complete at the last tick. */
        Set<TxnId> complete = new TreeSet<>();

        /** The sizes of the parts that other nodes have sent, until their locks are released. */
        final Map<TxnId, Integer> receivedBytes = new TreeMap<>();

        OptionalLong pausedUntilNanos = OptionalLong.empty();

        long beginningBytes;
        long seenVersion;

        Group(EngineView engine, KeyValueMachine state, BooleanSupplier isTrusted) {
            this.engine = engine;
            this.state = state;
            this.isTrusted = isTrusted;
        }
    }

    private record Caller(TxnId txn, WriteCallback callback, long untilNanos) {}

    private final LongSupplier clock;
    private final BiConsumer<GroupId, ReplicaInput> mailboxes;
    private final Predicate<GroupId> isDeleted;
    private final SortedMap<GroupId, Group> groups = new TreeMap<>();
    private final TxnExchange exchange;
    private final TxnPlanner planner;
    private final TerminationPlanner terminations;
    private final ArrayDeque<Caller> callers = new ArrayDeque<>();

    /** The undecided transactions whose callers had not given up when this run began. */
    private final Set<TxnId> awaited = new TreeSet<>();

    private final Map<TxnId, Long> firstSeenNanos = new TreeMap<>();
    private long openBytes;
    private long receivedBytes;
    private long resultBytesMax;
    private long tickedNanos;
    private long committed;
    private long aborted;
    private boolean isDue;

    public TxnDriver(
            LongSupplier clock,
            BiConsumer<GroupId, ReplicaInput> mailboxes,
            Predicate<GroupId> isDeleted,
            TxnPeers peers) {
        this.exchange = new TxnExchange(this.new LocalReplicas(), peers);
        this.terminations = new TerminationPlanner(exchange, peers::directory);
        this.planner = new TxnPlanner(exchange, this::hasEnded, awaited::contains, terminations);
        this.clock = clock;
        this.mailboxes = mailboxes;
        this.isDeleted = isDeleted;
    }

    /** {@code isTrusted} says whether the group's state here is neither corrupt nor diverged. */
    public void register(
            GroupId group, EngineView engine, KeyValueMachine state, BooleanSupplier isTrusted) {
        groups.put(group, new Group(engine, state, isTrusted));
    }

    public void unregister(GroupId group) {
        groups.remove(group);
    }

    /**
     * Creates the write that begins a cross-group transaction. The caller must post that write to
     * the coordinator group.
     *
     * @param write a valid {@link Command.MultiTxn}, possibly wrapped with a client's sequence
     *     number or a user. Its callback gets the outcome when the transaction is complete
     */
    public ReplicaInput.Write begin(GroupId coordinator, ReplicaInput.Write write) {
        Group group = groups.get(coordinator);
        if (group == null) return write;
        Optional<Failure> refusal =
                group.engine.leads() ? whyNotBegin(coordinator, group) : Optional.empty();
        // A repeat opens nothing, and its transaction cannot commit without it.
        if (refusal.isPresent()
                && group.state.txns().isRepeat(CommandCodec.decode(write.command())))
            refusal = Optional.empty();
        return new ReplicaInput.Write(write.command(), new Beginning(group, write, refusal));
    }

    private boolean hasLoggedLosses(GroupId id, Group group) {
        return terminations.isCurrent(id, new TxnState.Local(group.state, id));
    }

    private Optional<Failure> whyNotBegin(GroupId id, Group group) {
        if (group.pausedUntilNanos.stream().anyMatch(until -> clock.getAsLong() - until < 0))
            return Optional.of(Failure.Overloaded.BACKUP);
        long bytes =
                openBytes + groups.values().stream().mapToLong(its -> its.beginningBytes).sum();
        return bytes >= OPEN_BYTES_MAX || !hasLoggedLosses(id, group)
                ? Optional.of(new Failure.Overloaded("open transactions"))
                : Optional.empty();
    }

    /**
     * Stops a group from starting cross-group transactions on this node for a time. Replaces any
     * earlier pause. Returns the number of incomplete transactions that the group coordinates. New
     * transactions whose first log entry is not applied yet count as one in total.
     */
    public int pause(GroupId coordinator, long nanos) {
        Group group = groups.get(coordinator);
        if (group == null) return 0;
        group.pausedUntilNanos = OptionalLong.of(clock.getAsLong() + nanos);
        int open = group.beginningBytes > 0 ? 1 : 0;
        for (Transaction txn : group.state.txns().coordinated()) {
            if (!planner.isComplete(txn)) open++;
        }
        return open;
    }

    /** Takes another node's update for this node's replica of a group. */
    public void receive(GroupId id, NodeId from, TxnUpdate update) {
        Group group = groups.get(id);
        if (group == null || id.equals(update.source())) return;
        exchange.receive(clock.getAsLong(), id, from, update);
        isDue = true;
        if (!group.engine.leads() || !group.isTrusted.getAsBoolean()) return;
        for (Bytes encoded : update.request().map(TxnUpdate.Request::steps).orElse(List.of())) {
            switch (CommandCodec.readStep(encoded).orElse(null)) {
                case Command.Prepare prepare when makesRoom(group, prepare.id(), encoded.size()) ->
                        propose(new TxnPlanner.Step(id, prepare.id(), prepare));
                case Command.Finish finish -> propose(new TxnPlanner.Step(id, finish.id(), finish));
                case Command.Terminate terminate -> propose(TerminationPlanner.step(id, terminate));
                case null, default -> {}
            }
        }
    }

    /** Counts a part that another node has sent. False if it must wait, and be sent again. */
    private boolean makesRoom(Group group, TxnId txn, int bytes) {
        if (group.state.txns().part(txn).isPresent() || group.state.txns().hasReleased(txn))
            return false;
        if (group.receivedBytes.containsKey(txn)) return true;
        if (receivedBytes >= OPEN_BYTES_MAX) return false;
        group.receivedBytes.put(txn, bytes);
        receivedBytes += bytes;
        return true;
    }

    /** Runs the due steps, and returns when to run again. Called after each scheduler pass. */
    public long run(long nowNanos) {
        boolean isIdle = callers.isEmpty() && firstSeenNanos.isEmpty() && exchange.isIdle();
        for (Map.Entry<GroupId, Group> held : groups.entrySet()) {
            Group group = held.getValue();
            TxnTable txns = group.state.txns();
            isIdle &= txns.isIdle() && hasLoggedLosses(held.getKey(), group);
            isDue |= txns.version() != group.seenVersion;
            group.seenVersion = txns.version();
        }
        if (isIdle) {
            openBytes = 0;
            return Long.MAX_VALUE;
        }
        boolean isTick = Math.abs(nowNanos - tickedNanos) >= TICK_NANOS;
        if (isDue || isTick) runSteps(nowNanos, isTick);
        return isDue ? nowNanos : tickedNanos + TICK_NANOS;
    }

    private void runSteps(long nowNanos, boolean isTick) {
        if (isTick) tick(nowNanos);
        resultBytesMax = planner.resultBytesRead() + RUN_BYTES_MAX;
        boolean areAllAnswered = respond(nowNanos);
        openBytes = 0;
        for (GroupId id : groups.keySet()) {
            Group group = groups.get(id);
            if (!group.isTrusted.getAsBoolean()) continue;
            for (Transaction txn : group.state.txns().coordinated()) advance(nowNanos, txn);
            if (isTick) terminate(id, group);
            if (!group.engine.leads()) continue;
            if (isTick && areAllAnswered) close(group);
            Predicate<PartState> worthIt = part -> isTick || part instanceof PartState.Prepared;
            planner.releases(id, group.state.txns(), worthIt).forEach(this::propose);
            if (isTick)
                group.state
                        .txns()
                        .parts()
                        .keySet()
                        .forEach(txn -> exchange.await(id, txn.coordinator()));
        }
        exchange.flush(nowNanos, isTick);
    }

    private void tick(long nowNanos) {
        tickedNanos = nowNanos;
        receivedBytes = 0;
        Set<TxnId> known = new TreeSet<>();
        for (Group group : groups.values()) {
            group.ended.clear();
            group.receivedBytes.keySet().removeIf(txn -> !holdsPart(group, txn));
            for (int bytes : group.receivedBytes.values()) receivedBytes += bytes;
            known.addAll(group.state.txns().parts().keySet());
            group.state.txns().coordinated().forEach(txn -> known.add(txn.id()));
        }
        firstSeenNanos.keySet().retainAll(known);
        known.forEach(id -> firstSeenNanos.putIfAbsent(id, nowNanos));
    }

    private static boolean holdsPart(Group group, TxnId txn) {
        return group.proposed.contains(new StepName(Command.Prepare.class, txn))
                || group.state.txns().part(txn).orElse(null) instanceof PartState.Prepared;
    }

    /**
     * Proposes a transaction's next steps. Only the coordinator's leader checks the deadline, by
     * its own clock; that is safe, because an abort is safe at any time.
     */
    private void advance(long nowNanos, Transaction txn) {
        openBytes += Math.max(TXN_BYTES_MIN, txn.bytes());
        boolean leads = groups.get(txn.id().coordinator()).engine.leads();
        boolean isOverdue = leads && age(nowNanos, txn.id()) >= VOTE_NANOS_MAX;
        for (TxnPlanner.Step step : planner.next(txn, isOverdue)) {
            propose(step);
            if (leads) exchange.request(txn, step);
        }
        if (leads) awaitParticipants(txn);
    }

    /** Proposes the steps that end the transactions of lost coordinators. */
    private void terminate(GroupId id, Group group) {
        for (TxnPlanner.Step step : terminations.steps(id, group.state.txns())) {
            propose(step);
            if (group.engine.leads()) exchange.request(id, step);
        }
    }

    /** Asks the participants on other nodes for their votes, and then for their results. */
    private void awaitParticipants(Transaction txn) {
        if (txn.isCommitted() && planner.hasResponse(txn)) return;
        for (TxnPart part : txn.participants()) {
            exchange.await(txn.id().coordinator(), part.group());
            if (txn.isCommitted()) exchange.awaitResults(txn.id(), part.group());
        }
    }

    private long age(long nowNanos, TxnId txn) {
        return nowNanos - firstSeenNanos.getOrDefault(txn, nowNanos);
    }

    /**
     * Removes transactions one timer tick after they complete. A client may still be waiting at a
     * former leader, and the delay gives that node time to read the result and respond.
     */
    private void close(Group group) {
        Set<TxnId> earlier = group.complete;
        group.complete = new TreeSet<>();
        for (Transaction txn : group.state.txns().coordinated()) {
            if (!planner.hasResponse(txn)) continue;
            group.complete.add(txn.id());
            if (!earlier.contains(txn.id())
                    || group.proposed.contains(new StepName(Command.Close.class, txn.id())))
                continue;
            if (txn.client() == 0 || hasTime()) propose(planner.close(txn));
        }
    }

    private void propose(TxnPlanner.Step step) {
        Group group = groups.get(step.group());
        if (group == null || !group.engine.leads()) return;
        if (step.command() instanceof Command.Terminate
                && group.state.clusterVersion() < ClusterVersion.WITH_SAFE_RECOVERY) return;
        StepName name = step.name();
        if (group.ended.contains(name) || !group.proposed.add(name)) return;
        Bytes command = CommandCodec.encode(step.command());
        var write = new ReplicaInput.Write(command, stepCallback(step.group(), group, name));
        mailboxes.accept(step.group(), new ReplicaInput.TxnStep(write));
    }

    /**
     * Responds to the callers of complete transactions. One run of this driver may read only a
     * limited number of bytes of results. Returns false if that limit is reached.
     */
    private boolean respond(long nowNanos) {
        awaited.clear();
        for (int left = callers.size(); left > 0; left--) {
            Caller caller = callers.remove();
            Optional<Transaction> txn = find(caller.txn());
            if (txn.isEmpty() || nowNanos - caller.untilNanos() >= 0) {
                String why = "this member has not seen how transaction " + caller.txn() + " ends";
                caller.callback().failed(new Failure.OutcomeUnknown(why));
            } else if (planner.hasResponse(txn.get()) && hasTime()) {
                sendResult(caller.callback(), txn.get());
            } else if (mustRepeatAtLeader(txn.get())) {
                String why = "this member no longer coordinates transaction " + caller.txn();
                caller.callback().failed(new Failure.OutcomeUnknown(why));
            } else {
                if (txn.get().decision().isEmpty() && caller.callback().mayPropose())
                    awaited.add(caller.txn());
                awaitParticipants(txn.get());
                callers.add(caller);
            }
        }
        isDue = !hasTime();
        return !isDue;
    }

    /**
     * Responds with the result of a complete transaction. If a new leader has aborted it because
     * its caller waits here, the caller is sent to that leader, like that of any other write. A
     * registered client is not, because its repeat would only get the same abort.
     */
    private void sendResult(WriteCallback caller, Transaction txn) {
        if (txn.isCommitted()) committed++;
        else aborted++;
        Group group = groups.get(txn.id().coordinator());
        if (txn.client() == 0 && txn.decision().equals(Optional.of(TxnPlanner.abandonment(txn))))
            caller.failed(new Failure.NotLeader(group.engine.leader()));
        else
            caller.done(
                    planner.response(txn), ReplicaPosition.of(group.engine.round(), group.state));
    }

    /** Whether a registered client must repeat its transaction, so that the leader commits it. */
    private boolean mustRepeatAtLeader(Transaction txn) {
        return txn.client() != 0
                && txn.decision().isEmpty()
                && !groups.get(txn.id().coordinator()).engine.leads();
    }

    private boolean hasTime() {
        return planner.resultBytesRead() < resultBytesMax;
    }

    private Optional<Transaction> find(TxnId id) {
        return state(id.coordinator()).flatMap(state -> state.txns().coordinated(id));
    }

    private Optional<KeyValueMachine> state(GroupId id) {
        return Optional.ofNullable(groups.get(id))
                .filter(group -> group.isTrusted.getAsBoolean())
                .map(group -> group.state);
    }

    private boolean hasEnded(GroupId group) {
        return !groups.containsKey(group) && isDeleted.test(group);
    }

    public TxnStats stats() {
        return new TxnStats(open(), committed, aborted);
    }

    public int callers() {
        return callers.size();
    }

    /** The cross-group transactions that are incomplete or still hold locks, sorted by id. */
    public List<TxnStatus> open() {
        long nowNanos = clock.getAsLong();
        Map<TxnId, TxnStatus> open = new TreeMap<>();
        Map<TxnId, List<GroupId>> locking = new TreeMap<>();
        for (GroupId id : groups.keySet()) {
            TxnTable txns = groups.get(id).state.txns();
            for (Transaction txn : txns.coordinated()) {
                if (!planner.isComplete(txn)) open.put(txn.id(), describe(nowNanos, txn));
            }
            for (Map.Entry<TxnId, PartState> part : txns.parts().entrySet()) {
                if (part.getValue() instanceof PartState.Prepared)
                    locking.computeIfAbsent(part.getKey(), _ -> new ArrayList<>()).add(id);
            }
        }
        locking.forEach((id, holders) -> open.putIfAbsent(id, describe(nowNanos, id, holders)));
        return List.copyOf(open.values());
    }

    private TxnStatus describe(long nowNanos, Transaction txn) {
        return new TxnStatus(
                txn.id(),
                txn.isCommitted() ? TxnStatus.Stage.COMMITTING : TxnStatus.Stage.PREPARING,
                txn.txn().parts().stream().map(TxnPart::group).toList(),
                planner.awaited(txn),
                age(nowNanos, txn.id()));
    }

    /**
     * Describes a transaction that this node knows of only because the transaction holds locks.
     * Either the coordinator has aborted the transaction, or this node's replica of the coordinator
     * group lags.
     */
    private TxnStatus describe(long nowNanos, TxnId id, List<GroupId> holders) {
        boolean isAborted = planner.isClosed(id, holders.getFirst());
        return new TxnStatus(
                id,
                isAborted ? TxnStatus.Stage.ABORTING : TxnStatus.Stage.PREPARING,
                Stream.concat(Stream.of(id.coordinator()), holders.stream()).distinct().toList(),
                isAborted ? holders : List.of(id.coordinator()),
                age(nowNanos, id));
    }

    private final class LocalReplicas implements TxnExchange.Replicas {

        @Override
        public Optional<KeyValueMachine> state(GroupId group) {
            return TxnDriver.this.state(group);
        }

        @Override
        public Optional<NodeId> leader(GroupId group) {
            return groups.get(group).engine.leader().map(NodeId::node);
        }

        @Override
        public boolean leads(GroupId group) {
            return state(group).isPresent() && groups.get(group).engine.leads();
        }
    }

    /**
     * Receives the outcome of a cross-group transaction's first log entry. If that entry leaves the
     * transaction open, the response to the caller is delayed until the transaction completes.
     */
    private final class Beginning implements WriteCallback {

        private final Group group;
        private final WriteCallback caller;
        private final Optional<Failure> refusal;
        private final long bytes;

        Beginning(Group group, ReplicaInput.Write write, Optional<Failure> refusal) {
            this.group = group;
            this.caller = write.callback();
            this.refusal = refusal;
            this.bytes = refusal.isPresent() ? 0 : Math.max(TXN_BYTES_MIN, write.command().size());
            group.beginningBytes += bytes;
        }

        @Override
        public void done(Outcome outcome, ReplicaPosition position) {
            group.beginningBytes -= bytes;
            isDue = true;
            if (outcome instanceof Outcome.Begun(TxnId id))
                callers.add(new Caller(id, caller, clock.getAsLong() + RESPONSE_NANOS_MAX));
            else caller.done(outcome, position);
        }

        @Override
        public void failed(Failure failure) {
            group.beginningBytes -= bytes;
            caller.failed(refusal.orElse(failure));
        }

        @Override
        public boolean mayPropose() {
            return refusal.isEmpty() && caller.mayPropose();
        }

        @Override
        public long lockWaitNanos() {
            return caller.lockWaitNanos();
        }
    }

    /** The callback for a two-phase commit step. A failed or ineffective step is proposed again. */
    private WriteCallback stepCallback(GroupId id, Group group, StepName name) {
        return new WriteCallback() {

            @Override
            public void done(Outcome outcome, ReplicaPosition position) {
                end();
            }

            @Override
            public void failed(Failure failure) {
                end();
            }

            private void end() {
                group.proposed.remove(name);
                group.ended.add(name);
            }

            // Always true, except for a prepare step whose transaction is already decided or gone.
            @Override
            public boolean mayPropose() {
                return name.kind() != Command.Prepare.class
                        || (planner.mayBeOpen(name.txn(), id)
                                && find(name.txn()).flatMap(Transaction::decision).isEmpty());
            }

            @Override
            public long lockWaitNanos() {
                return VOTE_NANOS_MAX;
            }
        };
    }
}
