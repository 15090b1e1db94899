package io.quorate.simulation.workload;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.Reason;
import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Fence;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.simulation.check.KeyspaceProbe;
import io.quorate.simulation.client.PendingCommands;
import io.quorate.simulation.client.SimulatedClient;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/**
 * Creates and deletes keyspaces with a few names and small limits, and reads them. It writes to the
 * keyspaces of all tenants, even deleted ones, under the same keys that others use in the default
 * keyspace. Some writes have a lease, a TTL, or the fence of a key that it put.
 */
public final class KeyspaceWorkload implements Participant {

    private static final long MILLISECOND = 1_000_000;
    private static final int NAMES = 3;
    private static final int KEYS = 5;
    private static final int VALUE_BYTES_MAX = 60;
    private static final int STEPS_MAX = 3;

    private final SimulatedClient client;
    private final World world;
    private final PendingCommands requests;
    private final KnownKeyspaces tenancy;
    private final LeaseRegistry leases;
    private final WatchWorkload watchers;
    private final SplittableRandom random;
    private Optional<Fence> fence = Optional.empty();
    private int written;
    private boolean isStopped;

    /**
     * @param tenancy the keyspaces that are spoken of
     * @param leases those that are
     * @param watchers who may be told to watch
     */
    public KeyspaceWorkload(
            SimulatedClient client,
            World world,
            KnownKeyspaces tenancy,
            LeaseRegistry leases,
            WatchWorkload watchers) {
        this.client = client;
        this.world = world;
        requests = new PendingCommands(client, world);
        this.tenancy = tenancy;
        this.leases = leases;
        this.watchers = watchers;
        random = world.randomness().of("tenant", client.number());
    }

    @Override
    public void begin() {
        later();
    }

    private void later() {
        long pause = Randomness.logarithmic(random, MILLISECOND, 400 * MILLISECOND);
        world.scheduler().after(pause, this::next);
    }

    private void next() {
        if (isStopped) return;
        int kind = random.nextInt(20);
        if (tenancy.isEmpty() || kind < 3) create();
        else if (kind == 3) ask(new Command.AlterKeyspace(tenancy.any(random), alteration()));
        else if (kind < 6) ask(new Command.DeleteKeyspace(tenancy.any(random)));
        else if (kind < 9) look();
        else if (kind < 12) write(new Command.Txn(List.of(), steps(), List.of()));
        else write(step(key()));
    }

    private void write(Command.Change change) {
        boolean isBehind = fence.isPresent() && random.nextInt(3) == 0;
        if (isBehind) ask(new Command.Fenced(fence.get(), change));
        else ask(change);
    }

    private void create() {
        String name = "n" + random.nextInt(NAMES);
        ask(new Command.CreateKeyspace(name, Keyspace.Replication.CONSENSUS, limits()));
    }

    private KeyspaceLimits limits() {
        return new KeyspaceLimits(
                random.nextInt(KEYS),
                random.nextBoolean() ? 0 : 1 + random.nextInt(3 * VALUE_BYTES_MAX),
                random.nextBoolean() ? 0 : 1 + random.nextInt(VALUE_BYTES_MAX));
    }

    private KeyspaceLimits.Alteration alteration() {
        KeyspaceLimits limits = limits();
        return new KeyspaceLimits.Alteration(
                OptionalLong.of(limits.keysMax()),
                random.nextBoolean() ? OptionalLong.empty() : OptionalLong.of(limits.bytesMax()),
                OptionalLong.empty());
    }

    private Bytes key() {
        return Bytes.utf8("k" + random.nextInt(KEYS));
    }

    private Command.Change step(Bytes key) {
        int keyspace = tenancy.any(random);
        return switch (random.nextInt(10)) {
            case 0 -> new Command.Delete(keyspace, key);
            case 1 ->
                    new Command.Delete(
                            new Keys.Range(keyspace, Bytes.EMPTY, Bytes.EMPTY), Previous.LEFT_OUT);
            default -> put(keyspace, key);
        };
    }

    private Command.Put put(int keyspace, Bytes key) {
        return switch (random.nextInt(8)) {
            case 0 ->
                    new Command.Put(
                            keyspace,
                            key,
                            value(),
                            0,
                            Randomness.logarithmic(random, 100 * MILLISECOND, 2_000 * MILLISECOND),
                            Previous.LEFT_OUT);
            case 1, 2 ->
                    new Command.Put(keyspace, key, value(), leases.any(random), Previous.LEFT_OUT);
            default -> new Command.Put(keyspace, key, value());
        };
    }

    /** Of any keyspaces; no key twice, as a transaction must not. */
    private List<Operation> steps() {
        List<Operation> steps = new ArrayList<>();
        int first = random.nextInt(KEYS);
        for (int i = 0; i <= random.nextInt(STEPS_MAX); i++) {
            Bytes key = Bytes.utf8("k" + (first + i) % KEYS);
            int keyspace = tenancy.any(random);
            boolean isPut = random.nextInt(4) > 0;
            steps.add(isPut ? put(keyspace, key) : new Command.Delete(keyspace, key));
        }
        return steps;
    }

    /** Each another, as far as there is room for it. */
    private Bytes value() {
        var value = new StringBuilder(client.number() + "." + ++written + " ");
        while (value.length() < random.nextInt(VALUE_BYTES_MAX)) value.append('-');
        return Bytes.utf8(value.toString());
    }

    private void look() {
        boolean isLocal = random.nextBoolean();
        ReplicaInput.ReadLevel level =
                isLocal ? ReplicaInput.ReadLevel.EVENTUAL : ReplicaInput.ReadLevel.LINEARIZABLE;
        requests.send(
                isLocal ? CallKind.LOCAL_READ : CallKind.LINEARIZABLE_READ,
                new KeyspaceProbe(level, world.history().state()),
                timeoutNanos(),
                revision -> {
                    world.hit(Situation.KEYSPACES_LOOKED_AT);
                    later();
                },
                failure -> later());
    }

    private void ask(Command command) {
        requests.send(
                CallKind.WRITE,
                command,
                timeoutNanos(),
                outcome -> {
                    if (outcome instanceof Outcome.OfKeyspace of) know(of.keyspace());
                    if (command instanceof Command.Write write) wrote(write, outcome);
                    later();
                },
                failure -> {
                    refused(failure.reason());
                    later();
                });
    }

    private void know(Keyspace keyspace) {
        tenancy.know(keyspace);
        boolean isLive = keyspace.stage() == Keyspace.Stage.LIVE;
        if (isLive && random.nextInt(3) > 0) watchers.watch(client, keyspace, KEYS);
    }

    private long timeoutNanos() {
        return Randomness.logarithmic(random, 50 * MILLISECOND, 2_000 * MILLISECOND);
    }

    /** What was put is a lock from now on, and this tenant's if it was not there before. */
    private void wrote(Command.Write write, Outcome outcome) {
        if (write instanceof Command.Fenced) world.hit(Situation.TENANT_WROTE_BEHIND_A_FENCE);
        if (!(write instanceof Command.Put put)) return;
        if (put.lease() != 0) world.hit(Situation.TENANT_PUT_UNDER_A_LEASE);
        if (put.ttlNanos() != 0) world.hit(Situation.TENANT_PUT_FOR_A_TIME);
        long revision = ((Outcome.Put) outcome).revision();
        fence = Optional.of(new Fence(put.keyspace(), put.key(), revision));
    }

    private void refused(Reason reason) {
        switch (reason) {
            case KEYSPACE_NOT_FOUND -> world.hit(Situation.DELETED_KEYSPACE_ASKED_FOR);
            case KEYSPACE_FULL -> world.hit(Situation.KEYSPACE_FULL);
            case LEASE_NOT_FOUND -> world.hit(Situation.TENANT_PUT_UNDER_AN_ENDED_LEASE);
            case FENCE_STALE -> world.hit(Situation.TENANT_WAS_FENCED_OFF);
            default -> {}
        }
    }

    @Override
    public void stop() {
        isStopped = true;
    }

    @Override
    public boolean isIdle() {
        return requests.isIdle();
    }
}
