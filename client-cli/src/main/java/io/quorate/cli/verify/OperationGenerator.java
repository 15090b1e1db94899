package io.quorate.cli.verify;

import io.quorate.verify.Condition;
import io.quorate.verify.Invocation;
import io.quorate.verify.Level;
import io.quorate.verify.Outcome;
import io.quorate.verify.Response;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Generates the requests of one client from a seed. The requests read and write a few keys
 * ("registers"), and read and append to lists. List operations run both alone and in transactions.
 * No two writes of a run store the same value, so a value that is read identifies the write that
 * stored it. Owned by one thread.
 */
final class OperationGenerator {

    private static final int TRANSACTION_STEPS_MAX = 3;

    /** A kind of operation, and its relative frequency. */
    private record Choice(int weight, Supplier<Invocation> draw) {}

    private final int client;
    private final SplittableRandom random;
    private final int registers;
    private final ListNames lists;
    private final List<Choice> choices = new ArrayList<>();
    private final int weights;

    /** The value that this client last read from each key, for use in its conditional puts. */
    private final Map<String, Response.Found> seen = new TreeMap<>();

    private long written;

    OperationGenerator(
            int client, SplittableRandom random, ListNames lists, WorkloadRun.Settings settings) {
        this.client = client;
        this.random = random;
        this.registers = settings.keys();
        this.lists = lists;
        choices.add(new Choice(16, () -> new Invocation.Put(register(), unique())));
        choices.add(new Choice(10, this::putIf));
        choices.add(new Choice(4, () -> new Invocation.Delete(register())));
        choices.add(new Choice(10, this::append));
        choices.add(new Choice(8, this::transaction));
        if (settings.model().includesLinearizability()) addReads(Level.LINEARIZABLE, 3);
        if (settings.model().includesSessions()) {
            addReads(Level.SESSION, 3);
            addReads(Level.EVENTUAL, 1);
        }
        weights = choices.stream().mapToInt(Choice::weight).sum();
    }

    private void addReads(Level level, int share) {
        choices.add(new Choice(5 * share, () -> new Invocation.Get(register(), level)));
        choices.add(new Choice(2 * share, () -> readList(level)));
        choices.add(new Choice(share, () -> range("r/", level)));
    }

    Invocation next() {
        int left = random.nextInt(weights);
        for (Choice choice : choices) {
            left -= choice.weight();
            if (left < 0) return choice.draw().get();
        }
        throw new AssertionError("the weights add up to " + weights);
    }

    /** A random number below a bound, for the caller's own random choices. */
    int below(int bound) {
        return random.nextInt(bound);
    }

    /** Remembers the value that a get returned, for later conditional puts. */
    void record(Invocation invocation, Outcome outcome) {
        if (invocation instanceof Invocation.Get get
                && outcome instanceof Outcome.Ok(Response.Found found, long _)) {
            seen.put(get.key(), found);
        }
    }

    /**
     * The reads that end a test run. They cover every key, so that the checkers can detect a lost
     * write.
     */
    static List<Invocation> last(int registers, ListNames lists) {
        List<Invocation> reads = new ArrayList<>(ranges());
        for (int i = 0; i < registers; i++) {
            reads.add(new Invocation.Get(register(i), Level.LINEARIZABLE));
        }
        for (String list : lists.all()) {
            reads.add(new Invocation.ReadList(list, Level.LINEARIZABLE));
        }
        return reads;
    }

    /** Range reads that together cover all the workload's keys, except those that hold lists. */
    static List<Invocation> ranges() {
        return Stream.of("r/", BurstClient.PIPELINED, BurstClient.ONCE, LockClient.FENCED)
                .map(folder -> range(folder, Level.LINEARIZABLE))
                .toList();
    }

    private static String register(int number) {
        return "r/" + number;
    }

    /** A read of all keys in a folder such as "r/". The range ends at "r0", as '0' follows '/'. */
    private static Invocation range(String folder, Level level) {
        return new Invocation.Range(folder, folder.replace('/', '0'), level);
    }

    private String register() {
        return register(random.nextInt(registers));
    }

    private String unique() {
        return "c" + client + "-" + ++written;
    }

    private Invocation putIf() {
        String key = register();
        Response.Found last = seen.get(key);
        if (last == null) return new Invocation.PutIf(key, new Condition.IsAbsent(), unique());
        Condition condition =
                random.nextBoolean()
                        ? new Condition.HasRevision(last.modRevision())
                        : new Condition.HasValue(last.value());
        return new Invocation.PutIf(key, condition, unique());
    }

    private Invocation append() {
        return new Invocation.Append(lists.appending(random), unique());
    }

    private Invocation readList(Level level) {
        return new Invocation.ReadList(lists.current(random), level);
    }

    private Invocation transaction() {
        List<Invocation> steps = new ArrayList<>();
        int count = 1 + random.nextInt(TRANSACTION_STEPS_MAX);
        for (int i = 0; i < count; i++) {
            steps.add(random.nextBoolean() ? append() : readList(Level.LINEARIZABLE));
        }
        return new Invocation.Transaction(steps);
    }
}
