package io.quorate.replica;

import io.quorate.core.engine.Bearings;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.engine.Refusal;
import io.quorate.core.engine.Target;
import io.quorate.replica.digest.Digests;

import java.util.Optional;

/** Admission control: decides which client requests this node accepts, and how it refuses the others on overload, a full disk, corruption or shutdown. */
final class Admission {

    /** The decision on a change of the membership. */
    sealed interface Ruling {

        /** The engine may try the change. */
        record Try(Target target) implements Ruling {}

        /** The change is refused. */
        record No(Failure why) implements Ruling {}
    }

    private final Bearings bearings;
    private final Fitness fitness;
    private final Applying applying;
    private final Digests digests;
    private boolean stopping;

    Admission(Bearings bearings, Fitness fitness, Applying applying, Digests digests) {
        this.bearings = bearings;
        this.fitness = fitness;
        this.applying = applying;
        this.digests = digests;
    }

    /** Refuses everything from now on. */
    void stop() {
        stopping = true;
    }

    /** Why this node must not serve its state; empty if it may. */
    Optional<Failure> whyNotRead() {
        if (stopping) return Optional.of(new Failure.ShuttingDown());
        return digests.isSound() ? Optional.empty() : Optional.of(new Failure.StateUnsound());
    }

    /** Why the leader must take no more writes, because of its own state or the other members'. */
    Optional<Failure> whyNotWrite() {
        if (bearings.leads() && digests.isSound() && digests.isDivided()) {
            return Optional.of(new Failure.StatesDivided());
        }
        return whyNotLead();
    }

    /** Why this node's own state keeps it from leading. */
    private Optional<Failure> whyNotLead() {
        boolean mayLead = digests.isSound() || !bearings.leads();
        return mayLead ? Optional.empty() : Optional.of(new Failure.StateUnsound());
    }

    /** Why this node takes no writes. A node that does not lead names the leader. */
    Optional<Failure> whyNotPropose() {
        if (stopping) return Optional.of(new Failure.ShuttingDown());
        if (fitness.hasRoom() && !applying.isCongested()) return Optional.empty();
        if (!bearings.leads()) return Optional.empty();
        return Optional.of(
                fitness.hasRoom() ? new Failure.Overloaded("store") : new Failure.NoSpace());
    }

    /**
     * Decides on a requested change of the membership. Diverged states do not prevent one, because
     * only the operator can tell which member has to go.
     */
    Ruling judge(MembershipChange change) {
        Optional<Failure> obstacle = whyNotLead().or(this::whyNotPropose);
        if (obstacle.isPresent()) return new Ruling.No(obstacle.get());
        return switch (change.from(bearings.members())) {
            case MembershipChange.Aim.Unfit(Refusal refusal) ->
                    new Ruling.No(notLeader().orElse(Failure.of(refusal)));
            case MembershipChange.Aim.At(Target target) ->
                    digests.allows(target)
                            ? new Ruling.Try(target)
                            : new Ruling.No(
                                    notLeader().orElse(new Failure.WouldLoseSoundMajority()));
        };
    }

    /**
     * The failure of a node that does not lead, because its knowledge of the members may be out of
     * date.
     */
    Optional<Failure> notLeader() {
        if (bearings.leads()) return Optional.empty();
        return Optional.of(new Failure.NotLeader(bearings.leader()));
    }

    /**
     * Refuses a request because the limit of requests in flight is reached. If another node leads
     * and the request needs the leader, the failure names it. Otherwise a client that takes this
     * node for the leader would keep trying here.
     */
    void refuse(Arrival.Request request) {
        Failure overloaded = new Failure.Overloaded("mailbox");
        Failure atLeader = notLeader().orElse(overloaded);
        switch (request) {
            case Arrival.Write write -> write.answer().failed(atLeader);
            case Arrival.Change change -> change.answer().failed(atLeader);
            case Arrival.Transfer transfer -> transfer.answer().failed(atLeader);
            case Arrival.Read(Arrival.Level level, ReadAnswer answer) -> {
                switch (level) {
                    case LINEARIZABLE -> answer.failed(atLeader);
                    case EVENTUAL -> answer.failed(overloaded);
                }
            }
            case Arrival.RingCall call -> call.refuse(overloaded);
            case Arrival.Reading atAnybody -> atAnybody.answer().failed(overloaded);
        }
    }
}
