package io.quorate.simulation.workload;

import io.quorate.client.core.CallKind;
import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.TxnPart;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.simulation.client.LockAwareRead;
import io.quorate.simulation.fault.FaultHealer;
import io.quorate.simulation.model.TxnLedger;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedGroups;
import io.quorate.simulation.world.World;
import io.quorate.verify.HistoryRecorder;
import io.quorate.verify.Invocation;
import io.quorate.verify.Level;
import io.quorate.verify.Response;
import io.quorate.verify.Verdict;
import io.quorate.verify.cycle.ListAppend;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Transactions across groups, beside plain writes and linearizable reads of the same keys. Callers
 * transfer between accounts, append to lists, and mix ranges, deletes and keys with a time to live.
 */
public final class TxnWorkload {

    /** After so many appends, the callers move on to new lists. */
    private static final int APPENDS_PER_TURN = 60;

    private static final long RETRY_NANOS = 100_000_000;

    private final SimulatedGroups groups;
    private final FaultHealer healer;
    private final World world;
    private final SplittableRandom random;
    private final TxnLedger ledger;
    private final List<TxnCaller> callers = new ArrayList<>();
    private final TxnAccounts accounts = new TxnAccounts();
    private final HistoryRecorder recorder = new HistoryRecorder();
    private final int keys;
    private final long pauseMeanNanos;
    private int begun;
    private int appends;

    public TxnWorkload(SimulatedGroups groups, SimulatedCluster cluster, FaultHealer healer) {
        this.groups = groups;
        this.healer = healer;
        world = groups.first().world();
        random = world.randomness().of("transactions");
        ledger = world.history().state().txns().ledger();
        ledger.countWith(world::hit);
        keys = 1 + random.nextInt(4);
        pauseMeanNanos = Randomness.logarithmic(random, 10_000_000, 100_000_000);
        for (int i = 2 + random.nextInt(5); i > 0; i--)
            callers.add(new TxnCaller(cluster, ledger, random));
    }

    /** Goes on with the accounts of a backup. Returns whether their sums are right. */
    public boolean restore() {
        return accounts.restore(TxnKeyspace.all(groups));
    }

    public void begin() {
        callers.forEach(this::later);
    }

    /** How many calls have begun. */
    public int begun() {
        return begun;
    }

    public boolean isIdle() {
        return callers.stream().allMatch(TxnCaller::isIdle);
    }

    /** The public checker finds no cycle in what the callers saw. */
    public void verify() {
        Verdict verdict = ListAppend.check(recorder.history());
        InvariantViolation.require(
                verdict.holds(), "transactions are not strictly serializable: %s", verdict);
    }

    private void later(TxnCaller caller) {
        healer.after(Randomness.exponential(random, pauseMeanNanos), () -> next(caller));
    }

    private void next(TxnCaller caller) {
        begun++;
        List<TxnKeyspace> all = TxnKeyspace.all(groups);
        if (all.stream().noneMatch(its -> its.group().id().isFirst())) {
            var create =
                    new Command.CreateKeyspace(
                            TxnKeyspace.NAME, Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE);
            Runnable again = () -> healer.after(RETRY_NANOS, () -> next(caller));
            caller.in(groups.first())
                    .send(
                            CallKind.WRITE,
                            create,
                            caller.timeoutNanos(),
                            _ -> later(caller),
                            _ -> again.run());
            return;
        }
        TxnKeyspace any = all.get(random.nextInt(all.size()));
        List<TxnKeyspace> some =
                all.stream().filter(its -> its.equals(any) || random.nextInt(3) > 0).toList();
        if (caller.lacksRegistration(some.getFirst().group())) {
            caller.register(some.getFirst().group(), () -> later(caller));
            return;
        }
        switch (random.nextInt(12)) {
            case 0, 1 -> transfer(caller, some);
            case 2 -> audit(caller, some);
            case 3, 4, 5 -> useLists(caller, some);
            case 6 -> append(caller, any);
            case 7, 8 -> readLists(caller, any);
            case 9, 10 -> mix(caller, some);
            default -> write(caller, any);
        }
    }

    /**
     * Empty parts. A compare of a key that nobody writes makes the transaction unlike all others.
     */
    private Map<TxnKeyspace, Command.Txn> parts(List<TxnKeyspace> some) {
        Map<TxnKeyspace, Command.Txn> parts = new LinkedHashMap<>();
        for (TxnKeyspace its : some)
            parts.put(
                    its,
                    new Command.Txn(
                            new ArrayList<>(List.of(TxnKeyspace.absent(its.key("none/" + begun)))),
                            new ArrayList<>(),
                            List.of()));
        return parts;
    }

    private void send(
            TxnCaller caller,
            Map<TxnKeyspace, Command.Txn> parts,
            Consumer<Outcome.Committed> committed,
            Consumer<Boolean> otherwise) {
        var txn =
                new Command.MultiTxn(
                        parts.entrySet().stream()
                                .map(its -> new TxnPart(its.getKey().group().id(), its.getValue()))
                                .toList());
        caller.send(
                parts.keySet().iterator().next().group(),
                txn,
                committed.andThen(_ -> later(caller)),
                otherwise.andThen(_ -> later(caller)));
    }

    private void transfer(TxnCaller caller, List<TxnKeyspace> some) {
        Map<TxnKeyspace, Command.Txn> parts = parts(some);
        for (int i = 1; i < some.size(); i++)
            TxnAccounts.transfer(
                    some.get(random.nextInt(i)),
                    some.get(i),
                    random.nextInt(keys),
                    random.nextLong(1, 1_000),
                    parts);
        send(caller, parts, _ -> {}, _ -> {});
    }

    private void audit(TxnCaller caller, List<TxnKeyspace> some) {
        Map<TxnKeyspace, Command.Txn> parts = parts(some);
        parts.forEach((its, part) ->
                part.success().add(TxnKeyspace.read(its.folder(TxnAccounts.FOLDER))));
        send(
                caller,
                parts,
                committed -> {
                    Map<GroupId, Map<Bytes, Bytes>> found = new TreeMap<>();
                    for (int i = 0; i < some.size(); i++)
                        found.put(some.get(i).group().id(), TxnLedger.found(committed).get(i));
                    accounts.requireSums(found);
                },
                _ -> {});
    }

    /** The folder of the present lists. A restored cluster has lists of its own. */
    private String lists() {
        return "l" + world.history().gap().epoch() + "." + appends / APPENDS_PER_TURN;
    }

    private String anyList() {
        return lists() + "/" + random.nextInt(keys);
    }

    private static String name(TxnKeyspace keyspace, String list) {
        return keyspace.group().id().value() + ":" + list;
    }

    private static Response elements(Optional<String> list) {
        return new Response.Elements(list.map(all -> List.of(all.split(","))).orElse(List.of()));
    }

    /** Adds a read of a list, or an append to it, to a part and to what its caller records. */
    private void step(
            TxnKeyspace keyspace,
            boolean isAppend,
            Command.Txn part,
            List<Invocation> steps,
            List<Response> responses) {
        String list = anyList();
        Optional<String> now = keyspace.value(list);
        part.compares().add(keyspace.unchanged(list));
        steps.add(new Invocation.ReadList(name(keyspace, list), Level.LINEARIZABLE));
        responses.add(elements(now));
        if (!isAppend) return;
        String element = Integer.toString(++appends);
        part.success().add(keyspace.put(list, now.map(all -> all + ",").orElse("") + element));
        steps.add(new Invocation.Append(name(keyspace, list), element));
        responses.add(new Response.Stored());
    }

    private int invoked(TxnCaller caller, List<Invocation> steps) {
        return recorder.invoked(
                world.nowNanos(), callers.indexOf(caller), new Invocation.Transaction(steps));
    }

    private void done(int id, List<Response> responses) {
        recorder.completed(
                world.nowNanos(),
                id,
                new io.quorate.verify.Outcome.Ok(new Response.Each(responses), 0));
    }

    private void failed(int id, boolean isNotDone) {
        recorder.completed(
                world.nowNanos(),
                id,
                isNotDone
                        ? new io.quorate.verify.Outcome.Fail()
                        : new io.quorate.verify.Outcome.Unknown());
    }

    private void useLists(TxnCaller caller, List<TxnKeyspace> some) {
        Map<TxnKeyspace, Command.Txn> parts = parts(some);
        List<Invocation> steps = new ArrayList<>();
        List<Response> responses = new ArrayList<>();
        parts.forEach((its, part) -> step(its, random.nextInt(3) > 0, part, steps, responses));
        int id = invoked(caller, steps);
        send(caller, parts, _ -> done(id, responses), isNotDone -> failed(id, isNotDone));
    }

    /** An ordinary transaction. */
    private void append(TxnCaller caller, TxnKeyspace keyspace) {
        Command.Txn txn = parts(List.of(keyspace)).get(keyspace);
        List<Invocation> steps = new ArrayList<>();
        List<Response> responses = new ArrayList<>();
        step(keyspace, true, txn, steps, responses);
        int id = invoked(caller, steps);
        caller.in(keyspace.group())
                .send(
                        CallKind.WRITE,
                        txn,
                        caller.timeoutNanos(),
                        outcome -> {
                            if (((Outcome.Txn) outcome).branch() == Outcome.Branch.SUCCESS)
                                done(id, responses);
                            else failed(id, true);
                            later(caller);
                        },
                        failure -> {
                            failed(
                                    id,
                                    failure.outcome() == io.quorate.client.core.Outcome.NOT_DONE);
                            later(caller);
                        });
    }

    /** Gets one list, or reads the range of all. */
    private void readLists(TxnCaller caller, TxnKeyspace keyspace) {
        List<String> lists =
                random.nextBoolean()
                        ? List.of(anyList())
                        : IntStream.range(0, keys).mapToObj(i -> lists() + "/" + i).toList();
        Keys read = lists.size() == 1 ? keyspace.key(lists.getFirst()) : keyspace.folder(lists());
        int id =
                invoked(
                        caller,
                        lists.stream()
                                .<Invocation>map(list ->
                                        new Invocation.ReadList(
                                                name(keyspace, list), Level.LINEARIZABLE))
                                .toList());
        caller.in(keyspace.group())
                .send(
                        CallKind.LINEARIZABLE_READ,
                        new LockAwareRead(read),
                        caller.timeoutNanos(),
                        found -> {
                            if (found.isEmpty()) failed(id, true);
                            else
                                done(
                                        id,
                                        lists.stream()
                                                .map(list -> elements(found.get(), list))
                                                .toList());
                            later(caller);
                        },
                        _ -> {
                            failed(id, true);
                            later(caller);
                        });
    }

    private String mixedKey() {
        return "m/" + random.nextInt(keys);
    }

    /** Only the reference model judges these. */
    private void mix(TxnCaller caller, List<TxnKeyspace> some) {
        Map<TxnKeyspace, Command.Txn> parts = parts(some);
        parts.forEach((its, part) -> {
            if (random.nextInt(4) == 0) part.compares().add(TxnKeyspace.absent(its.folder("m")));
            if (random.nextBoolean()) part.compares().add(its.unchanged(mixedKey()));
            if (random.nextBoolean())
                part.success()
                        .add(
                                TxnKeyspace.read(
                                        random.nextBoolean()
                                                ? its.folder("m")
                                                : its.key(mixedKey())));
            if (random.nextBoolean()) part.success().add(change(its));
        });
        send(caller, parts, _ -> {}, _ -> {});
    }

    private Command.Change change(TxnKeyspace keyspace) {
        return switch (random.nextInt(5)) {
            case 0 -> new Command.Delete(keyspace.folder("m"), Previous.LEFT_OUT);
            case 1 -> new Command.Delete(keyspace.key(mixedKey()), Previous.LEFT_OUT);
            default -> keyspace.put(mixedKey(), "v" + begun);
        };
    }

    private void write(TxnCaller caller, TxnKeyspace keyspace) {
        long ttlNanos = Randomness.logarithmic(random, 5_000_000, 500_000_000);
        Command write =
                random.nextInt(3) == 0
                        ? change(keyspace)
                        : new Command.Put(
                                keyspace.number(),
                                Bytes.utf8(mixedKey()),
                                Bytes.utf8("v" + begun),
                                0,
                                ttlNanos,
                                Previous.LEFT_OUT);
        caller.in(keyspace.group())
                .send(
                        CallKind.WRITE,
                        write,
                        caller.timeoutNanos(),
                        _ -> later(caller),
                        _ -> later(caller));
    }

    private static Response elements(Map<Bytes, Bytes> found, String list) {
        return elements(Optional.ofNullable(found.get(Bytes.utf8(list))).map(TxnKeyspace::text));
    }

    /** The states after a promotion hold no part of a transfer without its other part. */
    public void requireWhole(Function<GroupId, Optional<KeyValueMachine>> states) {
        Map<GroupId, Map<Bytes, Bytes>> found = new TreeMap<>();
        for (TxnKeyspace keyspace : TxnKeyspace.all(groups))
            states.apply(keyspace.group().id())
                    .ifPresent(state ->
                            found.put(
                                    keyspace.group().id(), keyspace.in(state, TxnAccounts.FOLDER)));
        accounts.requireSums(found);
    }
}
