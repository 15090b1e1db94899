package io.quorate.core.paxos;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Proposal;
import io.quorate.core.engine.Refusal;
import io.quorate.core.engine.Target;
import io.quorate.core.paxos.PaxosMessage.ReadIndexReply;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Passes callers' requests (proposals, reads, membership changes, transfers) to the leadership, or refuses them. */
record Requests(Seat seat, Proposer proposer, Following following) {

    void propose(List<Proposal> proposals) {
        Optional<Refusal> obstacle = whyNoSlots();
        List<Proposal> refused = obstacle.isPresent() ? proposals : leadership().take(proposals);
        if (refused.isEmpty()) return;
        List<Long> requests = refused.stream().map(Proposal::request).toList();
        seat.emit(new Effect.RefuseProposals(requests, obstacle.orElse(new Refusal.Overloaded())));
    }

    void reconfigure(long request, Target target) {
        Optional<Refusal> obstacle = whyNoSlots();
        if (obstacle.isPresent()) refuse(request, obstacle.get());
        else if (!leadership().hasBegun()) refuse(request, new Refusal.LeadershipNotBegun());
        else leadership().reconfiguration.ask(request, target);
    }

    void transfer(long request, Optional<NodeId> to) {
        if (leads()) proposer.handOver.begin(leadership(), request, to);
        else refuse(request, notLeader());
    }

    void read(long ticket) {
        var read = new LocalRead(seat, ticket);
        if (following.leader().isPresent()) following.reads.ask(following.leader().get(), read);
        else if (!leads()) read.refuse(notLeader());
        else if (leadership().reads.isFull()) read.refuse(new Refusal.Overloaded());
        else leadership().reads.add(read);
    }

    void readFor(NodeId follower, long context) {
        ReadRounds.Reader reader = slot -> seat.send(follower, new ReadIndexReply(context, slot));
        if (leads() && !leadership().reads.isFull()) leadership().reads.add(reader);
        else reader.answer(OptionalLong.empty());
    }

    private Optional<Refusal> whyNoSlots() {
        if (!leads() || leadership().isLeaving()) return Optional.of(notLeader());
        return proposer.handOver.heir().map(Refusal.HandingOver::new);
    }

    private boolean leads() {
        return proposer.leading().isPresent();
    }

    private Leadership leadership() {
        return proposer.leading().orElseThrow();
    }

    private Refusal notLeader() {
        return new Refusal.NotLeader(following.leader());
    }

    private void refuse(long request, Refusal why) {
        seat.emit(new Effect.RefuseRequest(request, why));
    }
}
