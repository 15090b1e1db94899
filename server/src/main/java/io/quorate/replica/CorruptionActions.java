package io.quorate.replica;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.digest.CorruptionChecker;
import io.quorate.replica.digest.DigestEvent;
import io.quorate.replica.digest.DigestMessage;

/**
 * Carries out the corruption checker's requests in a replica: it sends reports, proposes
 * comparisons, and quarantines the state.
 */
record CorruptionActions(
        GroupId group,
        ReplicaPorts ports,
        ProposalQueue writes,
        SnapshotCoordinator snapshots,
        KeyValueMachine state,
        Runnable stopServing,
        Runnable resumeServing)
        implements CorruptionChecker.Owner {

    @Override
    public void send(NodeId to, DigestMessage message) {
        ports.outbox().send(group, to, message);
    }

    @Override
    public void propose(Bytes command, Runnable onDone) {
        writes.enqueue(command, onDone);
    }

    @Override
    public void requestState(NodeId member) {
        snapshots.requestState(member, state.applied().index());
    }

    @Override
    public long initialSnapshotIndex() {
        return ports.snapshots().initialSnapshotIndex();
    }

    @Override
    public boolean isReceiving() {
        return snapshots.isReceiving();
    }

    @Override
    public void quarantined() {
        stopServing.run();
    }

    @Override
    public void cleared() {
        resumeServing.run();
    }

    @Override
    public void event(DigestEvent event) {
        ports.observer().digest(event);
    }
}
