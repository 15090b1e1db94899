package io.quorate.simulation;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.Reason;
import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Command;
import io.quorate.core.command.Objection;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.LogId;
import io.quorate.core.session.Floor;
import io.quorate.replica.Arrival;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Clients of the old cluster that come back to the restored one. They bring what they got before or
 * after the backup: revisions, watches, sessions, registrations, leases and fences.
 */
final class Returner implements Participant {

    private static final long PAUSE_MEAN_NANOS = 50_000_000;
    private static final long TIMEOUT_NANOS = 1_000_000_000;
    private static final int REQUESTS_MAX = 100;

    private final World world;
    private final SimulatedClient client;
    private final Answers answers;
    private final Watchers watchers;
    private final Ledger old;
    private final long savedIndex;
    private final Gap gap;
    private final SplittableRandom random;
    private final Requests requests;
    private final Caller caller;
    private final List<Command.Once> numbered = new ArrayList<>();
    private final List<Long> leases = new ArrayList<>();
    private int left = REQUESTS_MAX;
    private boolean isStopped;

    /**
     * @param old the whole history of the old cluster
     * @param number unique among all callers of the run
     */
    Returner(
            SimulatedClient client,
            World world,
            Answers answers,
            Watchers watchers,
            Ledger old,
            int number) {
        this.client = client;
        this.world = world;
        this.answers = answers;
        this.watchers = watchers;
        this.old = old;
        gap = world.ledger().gap();
        savedIndex = world.ledger().applied() - gap.width();
        random = world.randomness().of("returner");
        requests = new Requests(client, world);
        caller = new Caller(client, world, answers, number, Optional.empty(), this::fenced);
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
        leases.stream().filter(world.ledger().state().leases()::isLive).forEach(this::keep);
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
        TrueState history = world.ledger().state();
        // This is the only answer that Commanding will accept.
        history.commands()
                .cameTo(once, new Outcome.Refused(new Objection.UnknownClient(once.client())));
        expectRefusal(
                CallKind.WRITE_ONCE,
                new Commanding(once, history),
                Reason.CLIENT_UNKNOWN,
                Situation.OLD_CLIENT_REFUSED);
    }

    private void keep(long lease) {
        var keep = new Commanding(new Command.KeepLease(lease), world.ledger().state());
        if (lease > savedIndex) {
            expectRefusal(
                    CallKind.WRITE_ONCE,
                    keep,
                    Reason.LEASE_NOT_FOUND,
                    Situation.LOST_LEASE_REFUSED);
        } else {
            requests.ask(
                    CallKind.WRITE_ONCE,
                    keep,
                    TIMEOUT_NANOS,
                    _ -> world.saw(Situation.SAVED_LEASE_KEPT),
                    _ -> {});
        }
    }

    /** Any key can serve as a lock. */
    private void writeBehind(Bytes lock) {
        long created =
                old.state()
                        .keys()
                        .entryAt(lock, oldRevision())
                        .map(TrueKeys.Entry::created)
                        .orElse(0L);
        if (created == 0 || caller.isCalling()) return;
        var put = new Operation.Wish.Put(Bytes.utf8("guarded"), Values.of(answers.next(), 0));
        caller.call(new Operation.Wish.Behind(lock, created, put), Optional.empty(), TIMEOUT_NANOS);
    }

    /** {@link Answers} has already compared the response with the true history. */
    private void fenced(Operation write, Optional<Operation.Reply> reply) {
        if (reply.isPresent()) world.saw(Situation.SAVED_FENCE_HELD);
        for (Objection why : write.refusals) {
            if (why instanceof Objection.StaleFence stale && gap.contains(stale.asked())) {
                world.saw(Situation.LOST_FENCE_REFUSED);
            }
        }
    }

    private void readInSession(Floor floor) {
        if (floor.revision() == 0) return;
        expectRefusal(
                CallKind.LOCAL_READ,
                new Probe(answer -> new Arrival.ReadSession(floor, TIMEOUT_NANOS, answer)),
                Reason.OTHER_EPOCH,
                Situation.OLD_SESSION_REFUSED);
    }

    /** The {@link Historian} reads the revisions that the backup contains. */
    private void readAt(long revision) {
        if (!gap.contains(revision)) return;
        expectRefusal(
                CallKind.LOCAL_READ,
                new Probe(answer -> new Arrival.ReadPast(revision, answer)),
                Reason.COMPACTED,
                Situation.LOST_REVISION_REFUSED);
    }

    /** Faults may end the call for another reason, but it must not succeed. */
    private void expectRefusal(CallKind kind, Question<?> question, Reason reason, Situation seen) {
        requests.ask(
                kind,
                question,
                TIMEOUT_NANOS,
                answer -> {
                    throw new InvariantViolation(
                            "an old client gets " + answer + ", not " + reason);
                },
                failure -> {
                    if (failure.reason() == reason) world.saw(seen);
                });
    }

    @Override
    public void stop() {
        isStopped = true;
    }

    @Override
    public boolean isIdle() {
        return requests.areOver() && !caller.isCalling();
    }
}
