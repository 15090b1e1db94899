package io.quorate.simulation.workload;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.Reason;
import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.engine.LogId;
import io.quorate.core.session.Floor;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.simulation.check.ResponseCheck;
import io.quorate.simulation.client.ClientRequest;
import io.quorate.simulation.client.CommandRequest;
import io.quorate.simulation.client.Operation;
import io.quorate.simulation.client.PendingCommands;
import io.quorate.simulation.client.PositionProbe;
import io.quorate.simulation.client.SimulatedCaller;
import io.quorate.simulation.client.SimulatedClient;
import io.quorate.simulation.client.WrittenValues;
import io.quorate.simulation.model.CommittedHistory;
import io.quorate.simulation.model.KeyVersionsModel;
import io.quorate.simulation.model.StateModel;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.RestoreGap;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Clients of the old cluster that come back to the restored one. They bring what they got before or
 * after the backup: revisions, watches, sessions, registrations, leases and fences.
 */
public final class AfterRestoreWorkload implements Participant {

    private static final long PAUSE_MEAN_NANOS = 50_000_000;
    private static final long TIMEOUT_NANOS = 1_000_000_000;
    private static final int REQUESTS_MAX = 100;

    private final World world;
    private final SimulatedClient client;
    private final ResponseCheck responseCheck;
    private final WatchWorkload watchers;
    private final CommittedHistory old;
    private final long savedIndex;
    private final RestoreGap gap;
    private final SplittableRandom random;
    private final PendingCommands requests;
    private final SimulatedCaller caller;
    private final List<Command.Once> numbered = new ArrayList<>();
    private final List<Long> leases = new ArrayList<>();
    private int left = REQUESTS_MAX;
    private boolean isStopped;

    /**
     * @param old the whole history of the old cluster
     * @param number unique among all callers of the run
     */
    public AfterRestoreWorkload(
            SimulatedClient client,
            World world,
            ResponseCheck responseCheck,
            WatchWorkload watchers,
            CommittedHistory old,
            int number) {
        this.client = client;
        this.world = world;
        this.responseCheck = responseCheck;
        this.watchers = watchers;
        this.old = old;
        gap = world.history().gap();
        savedIndex = world.history().applied() - gap.width();
        random = world.randomness().of("returner");
        requests = new PendingCommands(client, world);
        caller =
                new SimulatedCaller(
                        client, world, responseCheck, number, Optional.empty(), this::fenced);
        old.commands().forEach(this::remember);
    }

    private void remember(LogId id, Command command) {
        if (command instanceof Command.Once once) numbered.add(once);
        if (command instanceof Command.GrantLease grant && grant.lease() == 0)
            leases.add(id.index());
    }

    @Override
    public void begin() {
        watchers.comesBack(client, gap.saved());
        watchers.comesBack(client, Math.min(gap.saved() + 1, old.state().revision()));
        watchers.comesBack(client, oldRevision());
        leases.stream().filter(world.history().state().leases()::isLive).forEach(this::keep);
        next();
    }

    private void next() {
        if (isStopped || left-- == 0) return;
        switch (random.nextInt(5)) {
            case 0 -> any(numbered).ifPresent(this::repeat);
            case 1 -> any(leases).ifPresent(this::keep);
            case 2 -> any(List.copyOf(old.state().keys().ever())).ifPresent(this::writeBehind);
            case 3 -> readInSession(new Floor(0, oldRevision()));
            default -> readAt(oldRevision());
        }
        world.scheduler().after(Randomness.exponential(random, PAUSE_MEAN_NANOS), this::next);
    }

    /** Half of them lie at the edge of the backup. */
    private long oldRevision() {
        long last = old.state().revision();
        return random.nextBoolean()
                ? random.nextLong(last + 1)
                : Math.clamp(gap.saved() + random.nextInt(-1, 3), 0, last);
    }

    private <T> Optional<T> any(List<T> all) {
        return all.isEmpty() ? Optional.empty() : Optional.of(all.get(random.nextInt(all.size())));
    }

    private void repeat(Command.Once once) {
        StateModel history = world.history().state();
        // This is the only answer that Commanding will accept.
        history.commands()
                .addOutcome(once, new Outcome.Refused(new Rejection.UnknownClient(once.client())));
        expectRefusal(
                CallKind.WRITE_ONCE,
                new CommandRequest(once, history),
                Reason.CLIENT_UNKNOWN,
                Situation.OLD_CLIENT_REFUSED);
    }

    private void keep(long lease) {
        var keep = new CommandRequest(new Command.KeepAliveLease(lease), world.history().state());
        if (lease > savedIndex) {
            expectRefusal(
                    CallKind.WRITE_ONCE,
                    keep,
                    Reason.LEASE_NOT_FOUND,
                    Situation.LOST_LEASE_REFUSED);
        } else {
            requests.send(
                    CallKind.WRITE_ONCE,
                    keep,
                    TIMEOUT_NANOS,
                    _ -> world.hit(Situation.SAVED_LEASE_KEPT),
                    _ -> {});
        }
    }

    /** Any key can serve as a lock. */
    private void writeBehind(Bytes lock) {
        long created =
                old.state()
                        .keys()
                        .entryAt(lock, oldRevision())
                        .map(KeyVersionsModel.Entry::created)
                        .orElse(0L);
        if (created == 0 || caller.isCalling()) return;
        var put =
                new Operation.Request.Put(
                        Bytes.utf8("guarded"), WrittenValues.of(responseCheck.next(), 0));
        caller.call(
                new Operation.Request.Fenced(lock, created, put), Optional.empty(), TIMEOUT_NANOS);
    }

    /** {@link ResponseCheck} has already compared the response with the true history. */
    private void fenced(Operation write, Optional<Operation.Reply> reply) {
        if (reply.isPresent()) world.hit(Situation.SAVED_FENCE_HELD);
        for (Rejection why : write.refusals) {
            if (why instanceof Rejection.StaleFence stale && gap.contains(stale.expected())) {
                world.hit(Situation.LOST_FENCE_REFUSED);
            }
        }
    }

    private void readInSession(Floor floor) {
        if (floor.revision() == 0) return;
        expectRefusal(
                CallKind.LOCAL_READ,
                new PositionProbe(
                        response -> new ReplicaInput.ReadSession(floor, TIMEOUT_NANOS, response)),
                Reason.OTHER_EPOCH,
                Situation.OLD_SESSION_REFUSED);
    }

    /** The {@link HistoryWorkload} reads the revisions that the backup contains. */
    private void readAt(long revision) {
        if (!gap.contains(revision)) return;
        expectRefusal(
                CallKind.LOCAL_READ,
                new PositionProbe(response -> new ReplicaInput.ReadAtRevision(revision, response)),
                Reason.COMPACTED,
                Situation.LOST_REVISION_REFUSED);
    }

    /** Faults may end the call for another reason, but it must not succeed. */
    private void expectRefusal(
            CallKind kind, ClientRequest<?> question, Reason reason, Situation seen) {
        requests.send(
                kind,
                question,
                TIMEOUT_NANOS,
                response -> {
                    throw new InvariantViolation(
                            "an old client gets " + response + ", not " + reason);
                },
                failure -> {
                    if (failure.reason() == reason) world.hit(seen);
                });
    }

    @Override
    public void stop() {
        isStopped = true;
    }

    @Override
    public boolean isIdle() {
        return requests.isIdle() && !caller.isCalling();
    }
}
