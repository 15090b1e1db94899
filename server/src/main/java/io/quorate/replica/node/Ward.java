package io.quorate.replica.node;

import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.DigestVerdict;
import io.quorate.core.command.Outcome;
import io.quorate.core.directory.Following;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.Arrival;
import io.quorate.replica.ChangeAnswer;
import io.quorate.replica.Failure;
import io.quorate.replica.Standing;
import io.quorate.replica.WriteAnswer;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One consensus group that the {@link Steward} manages. It requests nothing new while a
 * request is open.
 */
final class Ward implements ChangeAnswer, WriteAnswer {

    final GroupId group;
    final Engine engine;
    final KeyValueMachine state;
    private final Residents residents;
    private int openRequests;
    private int heirs;
    private int refusedSteps;
    private long earlierCommit = Long.MAX_VALUE;
    private Members followed = Members.NONE;
    private Members following = Members.NONE;

    Ward(GroupId group, Engine engine, KeyValueMachine state, Residents residents) {
        this.group = group;
        this.engine = engine;
        this.state = state;
        this.residents = residents;
    }

    /** Whether this node leads the group, and has no request in flight. */
    boolean isAtHand() {
        return !isAsked() && engine.bearings().leads();
    }

    boolean isAsked() {
        return openRequests > 0;
    }

    /**
     * Takes the next step towards the cluster's members, if there is one. Steps that the group
     * refuses give way to the others in turn.
     */
    void follow(Members cluster) {
        Members own = engine.bearings().members();
        if (cluster.equals(followed) && own.equals(following)) return;
        List<MembershipChange> steps = Following.steps(own, cluster);
        if (!steps.isEmpty()) {
            ask(new Arrival.Change(steps.get(Math.floorMod(refusedSteps, steps.size())), this));
        } else {
            followed = cluster;
            following = own;
        }
    }

    /** Whether a member is not known to be too unhealthy to lead. */
    boolean mayLead(NodeId member) {
        return residents.mayLead(group, member);
    }

    /**
     * Whether a voter is healthy, and has all that was committed at the last reconciliation, so a leadership transfer would
     * be short. A diverged group is never transferred: to name its leader is to choose the state that
     * stays, which only the operator may do.
     */
    boolean mayGoTo(NodeId voter) {
        if (state.digestVerdict() instanceof DigestVerdict.Divided || !mayLead(voter)) return false;
        EngineStatus status = engine.status();
        return status.members().voters().contains(voter)
                && earlierCommit > 0
                && status.matchIndexes().getOrDefault(voter, 0L) >= earlierCommit;
    }

    /** Another voter that is connected, that keeps up, and that the cluster has not removed. */
    Optional<NodeId> heir(Members cluster, Set<NodeId> connected) {
        List<NodeId> fit =
                engine.bearings().members().nextVoters().stream()
                        .filter(
                                voter ->
                                        !cluster.isRemoved(voter)
                                                && mayGoTo(voter)
                                                && connected.contains(voter))
                        .toList();
        // In turn, because the transferee may have been removed too without knowing it.
        return fit.isEmpty()
                ? Optional.empty()
                : Optional.of(fit.get(Math.floorMod(heirs++, fit.size())));
    }

    void lookEnds() {
        earlierCommit = engine.bearings().commitIndex();
    }

    void handOver(NodeId to) {
        ask(new Arrival.Transfer(Optional.of(to), this));
    }

    void propose(Command command) {
        ask(new Arrival.Write(CommandCodec.encode(command), this));
    }

    private void ask(Arrival.Request request) {
        openRequests++;
        residents.post(group, request);
    }

    @Override
    public void done(Standing standing, Optional<NodeId> leader) {
        openRequests--;
        refusedSteps = 0;
    }

    @Override
    public void done(Outcome outcome, Standing standing) {
        openRequests--;
    }

    /** The next reconciliation finds what is still to do. */
    @Override
    public void failed(Failure failure) {
        openRequests--;
        if (failure instanceof Failure.WouldLoseQuorum
                || failure instanceof Failure.WouldLoseSoundMajority) refusedSteps++;
    }
}
