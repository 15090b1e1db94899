package io.quorate.simulation.workload;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.Reason;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.GroupId;
import io.quorate.simulation.client.MultiTxnRequest;
import io.quorate.simulation.client.PendingCommands;
import io.quorate.simulation.model.TxnLedger;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedGroup;

import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * One caller of a {@link TxnWorkload}, with one call under way at a time. It checks invariant 5.
 */
final class TxnCaller {

    private static final long CLIENT_TTL_NANOS = 2_000_000_000L;

    private final SimulatedCluster cluster;
    private final TxnLedger ledger;
    private final long timeoutNanos;
    private final boolean numbersTxns;
    private final Map<GroupId, PendingCommands> clients = new TreeMap<>();
    private final Map<GroupId, Long> registrations = new TreeMap<>();
    private long sequence;

    TxnCaller(SimulatedCluster cluster, TxnLedger ledger, SplittableRandom random) {
        this.cluster = cluster;
        this.ledger = ledger;
        this.timeoutNanos = Randomness.logarithmic(random, 200_000_000, 5_000_000_000L);
        this.numbersTxns = random.nextBoolean();
    }

    PendingCommands in(SimulatedGroup group) {
        return clients.computeIfAbsent(
                group.id(), _ -> new PendingCommands(group.guest(cluster), group.world()));
    }

    long timeoutNanos() {
        return timeoutNanos;
    }

    boolean isIdle() {
        return clients.values().stream().allMatch(PendingCommands::isIdle);
    }

    /** Whether it has to {@link #register} before it sends a transaction to this coordinator. */
    boolean lacksRegistration(SimulatedGroup group) {
        return numbersTxns && !registrations.containsKey(group.id());
    }

    void register(SimulatedGroup group, Runnable then) {
        in(group)
                .send(
                        CallKind.WRITE_ONCE,
                        new Command.RegisterClient(CLIENT_TTL_NANOS, Command.Order.ANY),
                        timeoutNanos,
                        done -> {
                            registrations.put(group.id(), ((Outcome.Registered) done).client());
                            then.run();
                        },
                        _ -> then.run());
    }

    /**
     * @param otherwise learns whether the transaction is certainly not done
     */
    void send(
            SimulatedGroup coordinator,
            Command.MultiTxn txn,
            Consumer<Outcome.Committed> committed,
            Consumer<Boolean> otherwise) {
        sequence++;
        Command command =
                numbersTxns
                        ? new Command.Once(
                                registrations.get(coordinator.id()),
                                sequence,
                                sequence,
                                CommandCodec.encode(txn))
                        : txn;
        in(coordinator)
                .send(
                        numbersTxns ? CallKind.WRITE_ONCE : CallKind.WRITE,
                        new MultiTxnRequest(txn, command, ledger),
                        timeoutNanos,
                        outcome -> {
                            if (outcome instanceof Outcome.Committed done) {
                                committed.accept(done);
                            } else {
                                ledger.requireNeverDone(txn);
                                otherwise.accept(true);
                            }
                        },
                        failure -> {
                            ledger.givenUp(txn);
                            if (failure.reason() == Reason.CLIENT_UNKNOWN)
                                registrations.remove(coordinator.id());
                            boolean isNotDone =
                                    failure.outcome() == io.quorate.client.core.Outcome.NOT_DONE;
                            if (isNotDone) ledger.requireNeverDone(txn);
                            otherwise.accept(isNotDone);
                        });
    }
}
