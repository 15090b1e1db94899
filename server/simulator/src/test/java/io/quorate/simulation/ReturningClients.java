package io.quorate.simulation;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Fence;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.engine.GroupId;
import io.quorate.core.session.Floor;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;
import io.quorate.simulation.client.PositionProbe;
import io.quorate.simulation.model.CommittedHistory;
import io.quorate.simulation.model.KeyVersionsModel;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Clients of group 1 that come back after a promotion or a sole survivor. What they have kept from
 * the lost end of the history must be refused by name.
 */
final class ReturningClients {

    private static final long RETRY_NANOS = 40_000_000;

    /** How many registrations, leases and fences come back. */
    private static final int EACH_MAX = 3;

    private final World world;
    private final ProgressWaiter waiter;
    private final List<SimulatedHost> hosts;
    private final CommittedHistory old;
    private final RetryTimer retries;

    /**
     * @param hosts the members of the new history
     */
    ReturningClients(ProgressWaiter waiter, List<SimulatedHost> hosts) {
        this.waiter = waiter;
        this.hosts = hosts;
        world = waiter.group().world();
        old = world.history();
        retries = new RetryTimer(world, RETRY_NANOS);
    }

    /**
     * @param cut the last entry of the old history that the new one has
     */
    void verify(long cut) {
        long kept = old.revisionAt(cut);
        long last = old.revisionAt(old.applied());
        if (last > 0) resumeSession(new Floor(old.gap().epoch(), last));
        if (last > kept) resumeAt(last);
        renewRegistrations(cut);
        renewLostLeases(cut);
        writeBehindLostLocks(kept, last);
    }

    private void resumeSession(Floor floor) {
        requireRefusal(
                callback -> new ReplicaInput.ReadSession(floor, RETRY_NANOS, callback),
                Failure.OtherEpoch.class);
    }

    private void resumeAt(long lost) {
        requireRefusal(
                callback -> new ReplicaInput.ReadAtRevision(lost, callback),
                Failure.Compacted.class);
        waiter.until(
                "an end of the watches that have seen revision " + lost,
                () ->
                        hosts.stream()
                                .flatMap(host -> host.replica(GroupId.FIRST).stream())
                                .allMatch(its ->
                                        its.state().jumps().watchableFrom(lost + 1) > lost + 1));
        world.hit(Situation.FAILOVER_REFUSED_A_LOST_REVISION);
    }

    /** The id of a client is the index of its entry. A kept one may have lost its last outcomes. */
    private void renewRegistrations(long cut) {
        for (long client : lastIndexes(Command.RegisterClient.class, 0)) {
            requireRejection(
                    new Command.KeepAliveClient(client), new Rejection.UnknownClient(client));
            world.hit(Situation.FAILOVER_REFUSED_AN_OLD_CLIENT);
        }
        Outcome next = apply(new Command.RegisterClient(Limits.TTL_NANOS_MIN, Command.Order.ANY));
        InvariantViolation.require(
                !(next instanceof Outcome.Registered its) || its.client() > old.applied(),
                "%s has an id that the history after entry %d may have given",
                next,
                cut);
    }

    private void renewLostLeases(long cut) {
        for (long lease : lastIndexes(Command.GrantLease.class, cut))
            requireRejection(new Command.KeepAliveLease(lease), new Rejection.UnknownLease(lease));
    }

    private List<Long> lastIndexes(Class<? extends Command> kind, long after) {
        List<Long> indexes = new ArrayList<>();
        old.commands()
                .forEach((id, command) -> {
                    if (id.index() > after && kind.isInstance(command))
                        indexes.addFirst(id.index());
                });
        return indexes.subList(0, Math.min(EACH_MAX, indexes.size()));
    }

    /** Any key can serve as a lock. Another client takes it first. */
    private void writeBehindLostLocks(long kept, long last) {
        int left = EACH_MAX;
        for (Bytes key : old.state().keys().ever()) {
            long created =
                    old.state()
                            .keys()
                            .entryAt(key, last)
                            .map(KeyVersionsModel.Entry::created)
                            .orElse(0L);
            if (created <= kept || left-- <= 0) continue;
            var put = new Command.Put(Keyspaces.DEFAULT, key, Bytes.EMPTY);
            apply(put);
            Outcome outcome =
                    apply(new Command.Fenced(new Fence(Keyspaces.DEFAULT, key, created), put));
            InvariantViolation.require(
                    outcome instanceof Outcome.Refused(Rejection.StaleFence _),
                    "a write behind the lost fence %d gets %s",
                    created,
                    outcome);
            world.hit(Situation.FAILOVER_REFUSED_A_LOST_FENCE);
        }
    }

    /** A member may refuse a read for another reason at first, but it never serves it. */
    private void requireRefusal(
            Function<ReadCallback, ReplicaInput.Request> read, Class<? extends Failure> expected) {
        List<Failure> failures = new ArrayList<>();
        ReadCallback callback =
                PositionProbe.respond(
                        served -> {
                            throw new InvariantViolation(
                                    "a read that must be " + expected + " is served at " + served);
                        },
                        failures::add);
        askUntil(
                expected.getSimpleName() + " for an old client",
                () -> read.apply(callback),
                () -> failures.stream().anyMatch(expected::isInstance));
    }

    private void requireRejection(Command command, Rejection expected) {
        Outcome outcome = apply(command);
        InvariantViolation.require(
                outcome.equals(new Outcome.Refused(expected)),
                "%s of an old client gets %s",
                command,
                outcome);
    }

    private Outcome apply(Command command) {
        List<Outcome> outcomes = new ArrayList<>();
        var callback =
                new WriteCallback() {
                    @Override
                    public void done(Outcome outcome, ReplicaPosition position) {
                        outcomes.add(outcome);
                    }

                    @Override
                    public void failed(Failure failure) {}
                };
        askUntil(
                "an outcome of " + command,
                () -> new ReplicaInput.Write(CommandCodec.encode(command), callback),
                () -> !outcomes.isEmpty());
        return outcomes.getFirst();
    }

    private void askUntil(
            String what, Supplier<ReplicaInput.Request> request, BooleanSupplier isAnswered) {
        waiter.until(
                what,
                () -> {
                    if (isAnswered.getAsBoolean()) return true;
                    if (retries.tryAcquire())
                        hosts.forEach(host -> host.ask(GroupId.FIRST, request.get()));
                    return false;
                });
    }
}
