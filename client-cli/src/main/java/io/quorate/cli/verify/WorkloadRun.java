package io.quorate.cli.verify;

import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.Keys;
import io.quorate.client.Kv;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.Token;
import io.quorate.verify.History;
import io.quorate.verify.Invocation;
import io.quorate.verify.Outcome;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs concurrent clients against a cluster for a while, and records their operations and results
 * in a {@link History} for the consistency checkers. Failed operations are recorded too. A write
 * with an unknown outcome is recorded as never completed.
 */
public final class WorkloadRun extends WorkloadDriver<History> {

    /** By default a run ends after this many operations, whose records take about 200 MiB. */
    public static final int OPERATIONS_MAX = 400_000;

    /**
     * Limits the memory that range reads take in the history and in the consistency checkers. A run
     * ends early once its range reads have covered {@code PAIRS_PER_OPERATION * operationsMax} keys
     * in total. Each range read counts as {@code settings.keys()} keys, however many it returns.
     *
     * <p>A key that a range read returns (a key-value pair) takes about 300 bytes. A key in the
     * range that does not exist still takes half as much, because its absence is checked too.
     */
    private static final long PAIRS_PER_OPERATION = 4;

    /** If a run is killed, the cluster deletes its keys this long after the run's planned end. */
    public static final Duration LEFT_BEHIND = Duration.ofHours(1);

    /**
     * The most attempts to grant the run's lease. A grant is retried only if its outcome is
     * unknown.
     */
    private static final int GRANTS_MAX = 3;

    /** A client's pause after a failed request, so that it does not retry in a tight loop. */
    private static final long PAUSE_NANOS = 20_000_000;

    /**
     * The settings of a run.
     *
     * @param addresses the members' client addresses
     * @param prefix the prefix of all keys of the run; no other key may begin with it
     * @param operationsMax the run ends early after about this many operations, or sooner if its
     *     range reads cover many keys
     */
    public record Settings(
            List<String> addresses,
            String prefix,
            int clients,
            int keys,
            Duration time,
            Model model,
            long seed,
            Load load,
            int operationsMax) {

        /** The settings for one round of {@link WorkloadRounds}, with its own key prefix. */
        Settings ofRound(int round, Duration left) {
            String own = prefix + round + "/";
            return new Settings(
                    addresses, own, clients, keys, left, model, seed, load, operationsMax);
        }
    }

    private final Runnable pace;

    private final WorkloadRecorder recorder = new WorkloadRecorder();
    private final ListNames lists;
    private final List<String> unread = new ArrayList<>();

    private Map<String, Long> readsByNode = Map.of();

    private boolean hasReadLast;
    private Optional<Throwable> crash = Optional.empty();

    /** Prepares a run. The caller closes the client afterwards. */
    public WorkloadRun(KvClient client, Settings settings) {
        this(client, settings, () -> {});
    }

    /**
     * Creates a run in which each client calls {@code pace} before each request or batch of related
     * requests. {@code pace} may block, to slow the clients down.
     */
    public WorkloadRun(KvClient client, Settings settings, Runnable pace) {
        super(client.with(client.options().withConsistency(Consistency.LINEARIZABLE)), settings);
        this.pace = pace;
        // Use only half as many list-valued keys as plain keys, so that several clients append to
        // the same list.
        this.lists = new ListNames(Math.max(1, settings.keys() / 2));
    }

    @Override
    public long soFar() {
        return recorder.size();
    }

    @Override
    boolean isFull() {
        long pairs = recorder.ranges() * settings.keys();
        return super.isFull() || pairs >= PAIRS_PER_OPERATION * settings.operationsMax();
    }

    /**
     * Rethrows the failure, which ends the workload client that hit it. Clients of this workload
     * are meant to catch and record every failed request, so a failure that reaches this method is
     * a bug.
     */
    @Override
    void onFailure(KvException failed) {
        throw failed;
    }

    public Map<String, Long> readsByNode() {
        return readsByNode;
    }

    /** The addresses of the members whose data is unchecked, because their final reads failed. */
    public List<String> unread() {
        return List.copyOf(unread);
    }

    /** Grants the lease for the run's keys. A retry is safe: an unused duplicate just expires. */
    private long grantLease() {
        for (int attempt = 1; ; attempt++) {
            try {
                return client.leases().grant(settings.time().plus(LEFT_BEHIND)).lease();
            } catch (OutcomeUnknownException lost) {
                if (attempt == GRANTS_MAX) throw lost;
            }
        }
    }

    @Override
    public History run() {
        long lease = grantLease();
        try (var members = new MemberClients(client, settings.addresses())) {
            var executor = new OperationExecutor(settings.prefix(), lease);
            load(members, executor);
            hasReadLast = read(client, OperationGenerator.last(settings.keys(), lists), executor);
            readEachMember(members, executor);
            readsByNode = executor.readsByNode();
        } finally {
            remove(lease);
        }
        return recorder.history();
    }

    private void load(MemberClients members, OperationExecutor executor) {
        try (var flood = new OverloadGenerator()) {
            var clients =
                    startClients((number, random) ->
                            new Client(number - 1, random, members, executor)::step);
            if (settings.load() == Load.OVERLOAD)
                flood.start(settings.addresses(), client, executor);
            await(clients);
        } catch (CompletionException crashed) {
            crash = Optional.of(crashed.getCause());
        }
    }

    /**
     * Runs the final reads after the workload, so that the consistency checkers also see the effect
     * of writes that no client has read yet. Returns whether all reads were answered.
     */
    private boolean read(KvClient from, List<Invocation> reads, OperationExecutor executor) {
        for (Invocation read : reads) {
            int id = recorder.begin(settings.clients(), read);
            if (recorder.end(id, executor.execute(from, read)) instanceof Outcome.Fail)
                return false;
        }
        return true;
    }

    /**
     * Reads the keys from each member separately, because a member that lost its disk may lack
     * writes that the others still have.
     */
    private void readEachMember(MemberClients members, OperationExecutor executor) {
        for (int i = 0; i < members.size(); i++) {
            boolean isRead = read(members.forLastReads(i), OperationGenerator.ranges(), executor);
            if (!isRead) unread.add(settings.addresses().get(i));
        }
    }

    /** Why the run is inconclusive even if the checkers found nothing wrong; empty if it is not. */
    public Optional<String> whyInconclusive(History seen) {
        if (crash.isPresent()) return Optional.of("a client ended with " + crash.get());
        Optional<String> ofHistory = whyInconclusiveOf(seen);
        if (ofHistory.isPresent() || hasReadLast) return ofHistory;
        return Optional.of("the last reads failed, which show lost writes");
    }

    /**
     * Why the recorded operations are not enough for a verdict on consistency; empty if they
     * include at least one acknowledged write.
     */
    public static Optional<String> whyInconclusiveOf(History seen) {
        boolean hasWritten =
                seen.operations().stream().anyMatch(each -> each.isOk() && each.mayHaveWritten());
        return hasWritten ? Optional.empty() : Optional.of("no write was acknowledged");
    }

    /**
     * Revokes the run's lease. That deletes all keys of the run, and makes any put still in flight
     * fail, because every put names the lease.
     */
    private void remove(long lease) {
        try {
            client.leases().revoke(lease);
            // Also delete the queue entries of the workload's distributed lock, which are attached
            // to other leases.
            client.delete(Keys.prefix(Bytes.utf8(settings.prefix() + LockClient.LOCK)));
        } catch (KvException why) {
            leftBehind.put(settings.prefix(), why);
        }
    }

    /**
     * One workload client, on its own thread. The client sends single requests, and periodically
     * runs a scenario: a burst of writes, or writes while holding a distributed lock. Its writes
     * and its session-consistency reads share one session.
     */
    private final class Client {

        private final int number;
        private final MemberClients members;
        private final OperationExecutor executor;
        private final OperationGenerator generator;
        private final List<Runnable> scenarios = new ArrayList<>();
        private Token token = Token.NONE;
        private long sequence;
        private int steps;

        /**
         * Creates a client. Its operations are recorded with client id {@code number}, counted from
         * 0, and session id {@code number + 1}.
         */
        Client(
                int number,
                SplittableRandom random,
                MemberClients members,
                OperationExecutor executor) {
            this.number = number;
            this.members = members;
            this.executor = executor;
            generator = new OperationGenerator(number, random, lists, settings);
            int firstNumber = settings.clients() + 1 + number * BurstClient.SIZE;
            var bursts = new BurstClient(firstNumber, client, executor, recorder, settings.load());
            scenarios.add(bursts::pipeline);
            scenarios.add(new LockClient(number, client, executor, recorder)::lockAndWrite);
            scenarios.add(bursts::createExactlyOnce);
            scenarios.add(bursts::pipelineExactlyOnce);
            // Each client cycles through these scenarios, starting at a position that depends on
            // the client's number.
            Collections.rotate(scenarios, -number);
        }

        void step() {
            pace.run();
            if (++steps % (settings.load().singleRequests() + 1) == 0) {
                scenarios.getFirst().run();
                Collections.rotate(scenarios, -1);
                return;
            }
            Invocation next = generator.next();
            Outcome outcome = next.isRead() ? readAtAnyMember(next) : write(next);
            generator.record(next, outcome);
            if (!(outcome instanceof Outcome.Ok)) LockSupport.parkNanos(PAUSE_NANOS);
        }

        private Outcome write(Invocation write) {
            return settings.model().includesSessions()
                    ? inSession(client, write)
                    : withoutSession(client, write);
        }

        private Outcome readAtAnyMember(Invocation read) {
            var member = members.pick(generator.below(members.size()));
            Outcome outcome =
                    switch (read.readLevel().orElseThrow()) {
                        case LINEARIZABLE ->
                                withoutSession(member.at(Consistency.LINEARIZABLE), read);
                        case EVENTUAL -> withoutSession(member.at(Consistency.EVENTUAL), read);
                        case SESSION -> inSession(member.client(), read);
                    };
            if (outcome instanceof Outcome.Fail) member.failed();
            return outcome;
        }

        private Outcome withoutSession(Kv kv, Invocation invocation) {
            int id = recorder.begin(number, invocation);
            return recorder.end(id, executor.execute(kv, invocation));
        }

        private Outcome inSession(KvClient sender, Invocation invocation) {
            var session = sender.session(token);
            int id = recorder.begin(number, number + 1L, ++sequence, invocation);
            Outcome outcome = executor.execute(session, invocation);
            token = session.token();
            return recorder.end(id, outcome);
        }
    }
}
