package io.quorate.core.paxos;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.LocalRead;
import io.quorate.core.engine.Proposal;
import io.quorate.core.engine.ReadRounds;
import io.quorate.core.engine.Refusal;
import io.quorate.core.engine.TargetMembership;
import io.quorate.core.paxos.message.PaxosMessage.ReadIndex;
import io.quorate.core.paxos.message.PaxosMessage.ReadIndexReply;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Handles proposals, reads, membership changes and leadership transfers, or refuses them. */
record RequestHandler(PaxosContext context, Proposer proposer, Follower follower) {

    void propose(List<Proposal> proposals) {
        Optional<Refusal> error = whyNoSlots();
        List<Proposal> refused = error.isPresent() ? proposals : leadership().take(proposals);
        if (refused.isEmpty()) return;
        List<Long> requests = refused.stream().map(Proposal::request).toList();
        context.emit(new Effect.RefuseProposals(requests, error.orElse(new Refusal.Overloaded())));
    }

    void reconfigure(long request, TargetMembership target) {
        Optional<Refusal> error = whyNoSlots();
        if (error.isPresent()) refuse(request, error.get());
        else if (!leadership().hasBegun()) refuse(request, new Refusal.LeadershipNotBegun());
        else leadership().reconfiguration.propose(request, target);
    }

    void transfer(long request, Optional<NodeId> to) {
        if (leads()) proposer.transfer.begin(leadership(), request, to);
        else refuse(request, notLeader());
    }

    void read(long ticket) {
        var read = new LocalRead(ticket, context::emit);
        if (follower.leader().isPresent()) forward(follower.leader().get(), read);
        else if (leads()) leadership().reads.addLocal(read);
        else read.refuse(notLeader());
    }

    private void forward(NodeId leader, LocalRead read) {
        follower.reads.add(read);
        if (!follower.reads.isRequestDue()) return;
        long deadline = context.nowNanos() + context.failureTimeoutNanos();
        context.send(leader, new ReadIndex(follower.reads.request(leader, deadline)));
    }

    void readFor(NodeId follower, long readContext) {
        ReadRounds.Reader reader =
                slot -> context.send(follower, new ReadIndexReply(readContext, slot));
        if (leads()) leadership().reads.addRemote(reader);
        else reader.respond(OptionalLong.empty());
    }

    private Optional<Refusal> whyNoSlots() {
        if (!leads() || leadership().isLeaving()) return Optional.of(notLeader());
        return proposer.transfer.transferee().map(Refusal.TransferInProgress::new);
    }

    private boolean leads() {
        return proposer.leading().isPresent();
    }

    private Leadership leadership() {
        return proposer.leading().orElseThrow();
    }

    private Refusal notLeader() {
        return new Refusal.NotLeader(follower.leader());
    }

    private void refuse(long request, Refusal why) {
        context.emit(new Effect.RefuseRequest(request, why));
    }
}
