package io.quorate.replica;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.digest.DigestEvent;
import io.quorate.replica.digest.DigestMessage;
import io.quorate.replica.digest.Digests;

/** Carries out the corruption checker's requests in a replica: it sends reports, proposes comparisons, and quarantines the state. */
record Judged(
        GroupId group,
        ReplicaPorts ports,
        Proposing writes,
        Snapshotting snapshots,
        KeyValueMachine state,
        Runnable conceal,
        Runnable reveal)
        implements Digests.Owner {

    @Override
    public void send(NodeId to, DigestMessage message) {
        ports.outbox().send(group, to, message);
    }

    @Override
    public void propose(Bytes command, Runnable over) {
        writes.gather(command, over);
    }

    @Override
    public void askForState(NodeId member) {
        snapshots.askForState(member, state.applied().index());
    }

    @Override
    public long firstOrigin() {
        return ports.snapshots().firstOrigin();
    }

    @Override
    public boolean isReceiving() {
        return snapshots.isReceiving();
    }

    @Override
    public void condemned() {
        conceal.run();
    }

    @Override
    public void acquitted() {
        reveal.run();
    }

    @Override
    public void event(DigestEvent event) {
        ports.observer().digest(event);
    }
}
