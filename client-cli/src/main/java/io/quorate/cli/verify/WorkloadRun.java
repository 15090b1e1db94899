package io.quorate.cli.verify;

import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.Keys;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.verify.History;
import io.quorate.verify.Invocation;
import io.quorate.verify.Outcome;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Runs concurrent clients against a cluster for a while, and records what they see. Failures are
 * part of the history. A write with an unknown outcome is recorded as never completed.
 */
public final class WorkloadRun {

    /** By default a run ends after this many operations: about 200 MiB of history. */
    public static final int OPERATIONS_MAX = 400_000;

    /**
     * A run also ends once its range reads have covered this many keys times its limit on
     * operations. This bounds memory: a key takes about 300 bytes in the history and the checker,
     * and half of that if it is absent.
     */
    private static final long PAIRS_PER_OPERATION = 4;

    /** If a run is killed, the cluster deletes its keys this long after the run's planned end. */
    public static final Duration LEFT_BEHIND = Duration.ofHours(1);

    /** The most attempts to grant the run's lease, if their outcomes are unknown. */
    private static final int GRANTS_MAX = 3;

    /**
     * How long a client pauses after a failure, so that it does not repeat a request that is
     * refused at once in a tight loop.
     */
    private static final long PAUSE_MILLIS = 20;

    /**
     * The settings of a run.
     *
     * @param addresses of the members
     * @param prefix of every key; no other keys begin with it
     * @param operationsMax the run ends early after about this many, or sooner if its ranges are
     *     large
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

        /** With normal load, and as many operations as fit into memory. */
        public Settings(
                List<String> addresses,
                String prefix,
                int clients,
                int keys,
                Duration time,
                Model model,
                long seed) {
            this(addresses, prefix, clients, keys, time, model, seed, Load.NORMAL, OPERATIONS_MAX);
        }

        /** The settings for one round of {@link WorkloadRounds}, with its own key prefix. */
        Settings ofRound(int round, Duration left) {
            return new Settings(
                    addresses,
                    prefix + round + "/",
                    clients,
                    keys,
                    left,
                    model,
                    seed,
                    load,
                    operationsMax);
        }
    }

    private final Settings settings;
    private final Runnable pace;
    private final KvClient client;
    private final WorkloadRecorder recorder = new WorkloadRecorder();
    private final ListNames lists;
    private final List<String> unread = new ArrayList<>();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private Map<String, Long> readsByNode = Map.of();
    private Optional<KvException> leftBehind = Optional.empty();
    private boolean hasReadLast;
    private volatile boolean isFull;
    private volatile Optional<Throwable> crash = Optional.empty();

    /**
     * @param client sends the requests that only the leader serves; the caller closes it
     */
    public WorkloadRun(KvClient client, Settings settings) {
        this(client, settings, () -> {});
    }

    /** Creates a run in which each client calls {@code pace}, which may block, before each step. */
    public WorkloadRun(KvClient client, Settings settings, Runnable pace) {
        this.pace = pace;
        this.client = client.with(client.options().withConsistency(Consistency.LINEARIZABLE));
        this.settings = settings;
        // Fewer lists than registers, so that several clients append to the same list.
        this.lists = new ListNames(Math.max(1, settings.keys() / 2));
    }

    /**
     * Ends the run early, when the outstanding operations have ended. May be called from any
     * thread.
     */
    public void stop() {
        stopped.countDown();
    }

    /** How many operations have begun. May be called from any thread. */
    public long soFar() {
        return recorder.size();
    }

    /** How many reads each member answered. */
    public Map<String, Long> readsByNode() {
        return readsByNode;
    }

    /** The addresses of the members that failed the last reads, so that their data is unchecked. */
    public List<String> unread() {
        return List.copyOf(unread);
    }

    /** Why the keys could not be deleted; empty if they were. */
    public Optional<KvException> leftBehind() {
        return leftBehind;
    }

    /**
     * Grants the run's lease, and retries if a leader dies. A duplicate lease expires by itself.
     */
    private long grantLease() {
        for (int attempt = 1; ; attempt++) {
            try {
                return client.leases().grant(settings.time().plus(LEFT_BEHIND)).lease();
            } catch (OutcomeUnknownException lost) {
                if (attempt == GRANTS_MAX) throw lost;
            }
        }
    }

    /**
     * Runs, and then deletes the keys.
     *
     * @throws KvException if the run could not begin
     */
    public History run() throws InterruptedException {
        long lease = grantLease();
        try (var members = new MemberClients(client, settings.addresses(), System.nanoTime())) {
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

    private void load(MemberClients members, OperationExecutor executor)
            throws InterruptedException {
        long end = System.nanoTime() + settings.time().toNanos();
        var seeds = new SplittableRandom(settings.seed());
        List<Thread> threads = new ArrayList<>();
        for (int number = 0; number < settings.clients(); number++) {
            var generator =
                    new OperationGenerator(
                            number, seeds.split(), settings.keys(), lists, settings.model());
            var caller =
                    new WorkloadClient(
                            number,
                            settings.model(),
                            client,
                            members,
                            executor,
                            recorder,
                            generator);
            List<Runnable> scenarios = scenarios(number, executor);
            threads.add(
                    Thread.ofVirtual()
                            .uncaughtExceptionHandler((_, why) -> crash = Optional.of(why))
                            .start(() -> work(caller, scenarios, end)));
        }
        try (var flood = new OverloadGenerator()) {
            if (settings.load() == Load.OVERLOAD) {
                flood.start(settings.addresses(), client, executor);
            }
            for (Thread thread : threads) thread.join();
        }
    }

    /**
     * The scenarios (bursts and locking) that a client cycles through between its single requests.
     * Each client starts at a different one.
     */
    private List<Runnable> scenarios(int number, OperationExecutor executor) {
        int firstNumber = settings.clients() + 1 + number * BurstClient.SIZE;
        var bursts = new BurstClient(firstNumber, client, executor, recorder, settings.load());
        var locker = new LockClient(number, client, executor, recorder);
        List<Runnable> all =
                Arrays.asList(
                        bursts::pipeline,
                        locker::lockAndWrite,
                        bursts::createExactlyOnce,
                        bursts::pipelineExactlyOnce);
        Collections.rotate(all, -number);
        return all;
    }

    private boolean shouldContinue(long end) {
        if (System.nanoTime() - end >= 0 || stopped.getCount() == 0) return false;
        if (recorder.size() >= settings.operationsMax()) isFull = true;
        long pairs = recorder.ranges() * settings.keys();
        if (pairs >= PAIRS_PER_OPERATION * settings.operationsMax()) isFull = true;
        return !isFull;
    }

    private void work(WorkloadClient caller, List<Runnable> scenarios, long end) {
        try {
            for (int turn = 1; shouldContinue(end); turn++) {
                pace.run();
                if (turn % (settings.load().singleRequests() + 1) == 0) {
                    scenarios.getFirst().run();
                    Collections.rotate(scenarios, -1);
                    continue;
                }
                boolean isDone = caller.next() instanceof Outcome.Ok;
                if (!isDone && stopped.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) return;
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * One more client reads all keys, so that the history also shows writes that no other client
     * has read. Returns whether all reads were answered.
     */
    private boolean read(KvClient from, List<Invocation> reads, OperationExecutor executor) {
        for (Invocation read : reads) {
            int id = recorder.begin(settings.clients(), read);
            if (recorder.end(id, executor.execute(from, read)) instanceof Outcome.Fail)
                return false;
        }
        return true;
    }

    /** Reads from each member, since one that lost its disk may lack what the others still have. */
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
        if (ofHistory.isPresent()) return ofHistory;
        if (!hasReadLast) return Optional.of("the last reads failed, which show lost writes");
        return Optional.empty();
    }

    /** Why a history is inconclusive, going by its operations alone; empty if it is not. */
    public static Optional<String> whyInconclusiveOf(History seen) {
        boolean hasWritten =
                seen.operations().stream().anyMatch(each -> each.isOk() && each.mayHaveWritten());
        return hasWritten ? Optional.empty() : Optional.of("no write was acknowledged");
    }

    /** Whether the clients stopped before the time was over, because the history was full. */
    public boolean isFull() {
        return isFull;
    }

    /**
     * Ends the lease. That deletes all keys of the run, and makes the cluster refuse its late
     * writes.
     */
    private void remove(long lease) {
        try {
            client.leases().revoke(lease);
            // Delete the keys of the lock's waiters too, since they have leases of their own.
            client.delete(Keys.prefix(Bytes.utf8(settings.prefix() + LockClient.LOCK)));
        } catch (KvException why) {
            leftBehind = Optional.of(why);
        }
    }
}
