package io.quorate.replica;

import io.quorate.core.Bytes;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.engine.Refusal;
import io.quorate.core.engine.TargetMembership;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.SiteStatus;
import io.quorate.replica.digest.CorruptionChecker;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * Admission control: decides which client requests this node accepts, and how it refuses the others
 * on overload, a full disk, corruption or shutdown.
 */
final class AdmissionControl {

    private final EngineView engineView;
    private final LeaderHealth leaderHealth;
    private final Applier applier;
    private final CorruptionChecker corruptionChecker;
    private final KeyValueMachine state;
    private boolean stopping;
    private Optional<Failure> fence = Optional.empty();
    private boolean isIsolated;

    AdmissionControl(
            EngineView engineView,
            LeaderHealth leaderHealth,
            Applier applier,
            CorruptionChecker corruptionChecker,
            KeyValueMachine state) {
        this.engineView = engineView;
        this.leaderHealth = leaderHealth;
        this.applier = applier;
        this.corruptionChecker = corruptionChecker;
        this.state = state;
    }

    /** Refuses all requests from now on, because the node is shutting down. */
    void stop() {
        stopping = true;
    }

    void follow(SiteStatus site) {
        fence = site.fence().map(Failure.class::cast);
        isIsolated = site.isIsolated();
    }

    /** Why this node must not serve a read; empty if it may. */
    Optional<Failure> whyNot(ReplicaInput.ReadRequest request) {
        boolean mayBeStale =
                request instanceof ReplicaInput.ReadAtRevision
                        || (request instanceof ReplicaInput.Read read
                                && read.level() == ReplicaInput.ReadLevel.EVENTUAL);
        return fence.isPresent() && !mayBeStale ? fence : whyNotRead();
    }

    /**
     * Why the leader must refuse a write; empty if it need not. A leader that has lost contact with
     * a standby site for too long refuses writes. It still accepts a change to the site settings,
     * so that the operator can turn that timeout off. Even a diverged leader accepts a member's
     * signing key, or an operator who has signed in at that member could not end the divergence.
     */
    Optional<Failure> whyNot(ReplicaInput.Write write) {
        Bytes command = write.command();
        return whyNotWrite()
                .flatMap(why ->
                        CommandCodec.setsSites(command) || CommandCodec.addsSigningKey(command)
                                ? whyNotLead()
                                : Optional.of(why));
    }

    private Optional<Failure> whyNotRead() {
        if (stopping) return Optional.of(new Failure.ShuttingDown());
        return corruptionChecker.isHealthy()
                ? Optional.empty()
                : Optional.of(new Failure.StateCorrupt());
    }

    /**
     * Why the leader must refuse writes: it is fenced, corrupt or stuck on a full disk, or replicas
     * have diverged.
     */
    Optional<Failure> whyNotWrite() {
        if (fence.isPresent()) return fence;
        if (leaderHealth.isStuckWithoutSpace()) return Optional.of(new Failure.NoSpace());
        if (engineView.leads() && corruptionChecker.isHealthy() && corruptionChecker.isDiverged()) {
            return Optional.of(new Failure.StatesDiverged());
        }
        return whyNotLead();
    }

    /** The failure to return if this node is the leader and its state is corrupt; else empty. */
    private Optional<Failure> whyNotLead() {
        boolean mayLead = corruptionChecker.isHealthy() || !engineView.leads();
        return mayLead ? Optional.empty() : Optional.of(new Failure.StateCorrupt());
    }

    /**
     * Why this node cannot propose writes; empty if it can. A follower does not report overload or
     * a full disk here. The write then reaches the consensus engine, which redirects the client to
     * the leader.
     */
    Optional<Failure> whyNotPropose() {
        if (stopping) return Optional.of(new Failure.ShuttingDown());
        if (isIsolated) return fence;
        if (leaderHealth.hasSpace() && !applier.isOverloaded()) return Optional.empty();
        if (!engineView.leads()) return Optional.empty();
        return Optional.of(
                leaderHealth.hasSpace() ? new Failure.Overloaded("store") : new Failure.NoSpace());
    }

    /**
     * Starts a membership change, or refuses it. A change is allowed even if the replicas have
     * diverged, because the operator may need to remove the member with the wrong data.
     */
    void admit(ReplicaInput.Change request, Consumer<TargetMembership> start) {
        Optional<Failure> error = whyNotLead().or(this::whyNotPropose);
        if (error.isPresent() && !mayChangeDespite(error.get())) {
            request.refuse(error.get());
            return;
        }
        switch (request.change().from(engineView.members())) {
            case MembershipChange.Result.Invalid(Refusal refusal) ->
                    refuseOrRedirect(request, Failure.of(refusal));
            case MembershipChange.Result.Valid(TargetMembership target) -> {
                if (couldPlaceRingOnNewcomer(target) || takesVotesTooEarly(target))
                    refuseOrRedirect(request, new Failure.ChangeInProgress());
                else if (corruptionChecker.allows(target)) start.accept(target);
                else refuseOrRedirect(request, new Failure.WouldLoseHealthyMajority());
            }
        }
    }

    /** Whether the failure is a full disk whose reserve has room for a membership change. */
    private boolean mayChangeDespite(Failure failure) {
        return failure instanceof Failure.NoSpace
                && !leaderHealth.isStuckWithoutSpace()
                && FullDiskPolicy.allowsMembershipChange(state);
    }

    /** Whether the change is a site switchover while the cluster version is too old for one. */
    private boolean takesVotesTooEarly(TargetMembership target) {
        return target.switchovers() > engineView.members().switchovers()
                && state.isOfFirstGroup()
                && state.clusterVersion() < ClusterVersion.WITH_SITES;
    }

    /**
     * Whether the change adds a member while a quorum keyspace restored from a backup has no
     * replicas assigned yet. The new member could become a replica, but would be empty: only the
     * members that restored the backup have the rows.
     */
    private boolean couldPlaceRingOnNewcomer(TargetMembership target) {
        Members members = engineView.members();
        return !members.ids().containsAll(target.ids())
                && state.directory().locations().stream()
                        .flatMap(location -> location.ring().stream())
                        .anyMatch(ring -> ring.awaitsPlacement(members.voters()));
    }

    /**
     * Refuses a request that needs the leader. A follower redirects the client to the leader
     * instead of giving {@code why}, because a follower's view of the membership may be stale.
     */
    private void refuseOrRedirect(ReplicaInput.Request request, Failure why) {
        request.refuse(engineView.leads() ? why : new Failure.NotLeader(engineView.leader()));
    }

    /**
     * Refuses a request because too many are in flight. If the request needs the leader and another
     * node leads, the failure names that leader. The client then retries at the leader, not at this
     * node.
     */
    void refuse(ReplicaInput.Request request) {
        boolean needsLeader =
                switch (request) {
                    case ReplicaInput.Write _, ReplicaInput.Change _, ReplicaInput.Transfer _ ->
                            true;
                    case ReplicaInput.Read read ->
                            read.level() == ReplicaInput.ReadLevel.LINEARIZABLE;
                    case ReplicaInput.ReadRequest _, ReplicaInput.RingCall _ -> false;
                };
        Failure overloaded = new Failure.Overloaded("mailbox");
        if (needsLeader) refuseOrRedirect(request, overloaded);
        else request.refuse(overloaded);
    }
}
