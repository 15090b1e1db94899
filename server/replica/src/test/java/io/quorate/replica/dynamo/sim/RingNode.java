package io.quorate.replica.dynamo.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.dynamo.api.ClusterUpdate;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.MemoryStore;
import io.quorate.core.store.Store;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.RingCallback;
import io.quorate.replica.dynamo.RingReplica;
import io.quorate.replica.dynamo.RingStoreLayout;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/** One simulated machine, and its faults. */
public final class RingNode extends RingMember {

    public RingDisk disk = new RingDisk(new MemoryStore());
    public Ring roster;
    long turns;

    public boolean isPaused;
    public boolean isJournalStalled;
    boolean isFull;

    private final RingCluster cluster;
    private final List<RingCallback> callers = new ArrayList<>();
    private Optional<RingProcess> process = Optional.empty();

    RingNode(RingCluster cluster, NodeId id) {
        super(cluster, id);
        this.cluster = cluster;
        this.roster = cluster.ring;
    }

    @Override
    protected Store store() {
        return disk.store;
    }

    @Override
    protected Optional<RingReplica> replica() {
        return process.map(alive -> alive.replica);
    }

    @Override
    protected boolean answersPingOf(NodeId asker) {
        return !isPaused
                && !cluster.loss.loses(this, cluster.node(asker), new RingMessage.HintsWait());
    }

    public void start() {
        if (process.isPresent()) return;
        process = Optional.of(new RingProcess(cluster, this));
        post(
                new ReplicaInput.RingUpdate(
                        new ClusterUpdate.MembersChanged(List.copyOf(cluster.members))));
        post(new ReplicaInput.RingUpdate(new ClusterUpdate.VersionChanged(cluster.version)));
        post(new ReplicaInput.JournalSpace(!isFull));
        for (RingNode each : cluster.nodes)
            each.post(new ReplicaInput.PeerConnected(id, 1, cluster.version));
    }

    public void crash() {
        process.ifPresent(RingProcess::kill);
        process = Optional.empty();
        disk.store.crash();
        cluster.observer.crashed(this);
        var broken = new RingReply.Unknown("the connection broke", Optional.empty());
        List.copyOf(callers).forEach(caller -> caller.replied(broken));
    }

    public void restart() {
        crash();
        start();
    }

    /** Starts again on a disk that has less. */
    public void restartOn(RingDisk other) {
        crash();
        disk = other;
        lostData();
        start();
    }

    public void wipe() {
        restartOn(new RingDisk(new MemoryStore()));
    }

    public void tearJournal(int entries) {
        RingDisk torn = disk.copy();
        torn.tear(entries);
        restartOn(torn);
    }

    /** The next read of the row meets that. */
    public void corrupt(Bytes key) {
        process.ifPresent(RingProcess::evictRows);
        corruptUnderTheCache(key);
    }

    public void corruptUnderTheCache(Bytes key) {
        losses++;
        disk.store.corrupt(
                ColumnFamily.LATEST, RingStoreLayout.storeKey(key), Bytes.utf8("rotten"));
    }

    public void fillDisk() {
        isFull = true;
        post(new ReplicaInput.JournalSpace(false));
    }

    /** Clears all faults that block it. */
    public void clearFaults() {
        isPaused = false;
        isJournalStalled = false;
        isFull = false;
        disk.store.stall(false);
        post(new ReplicaInput.JournalSpace(true));
        markDead();
    }

    public void markDead(RingNode... others) {
        SortedSet<NodeId> dead = new TreeSet<>();
        for (RingNode other : others) dead.add(other.id);
        post(new ReplicaInput.Liveness(new TreeSet<>(), dead));
    }

    public void post(ReplicaInput arrival) {
        process.ifPresent(alive -> alive.post(arrival));
    }

    @Override
    public void call(RingRequest call, Consumer<RingReply> then) {
        var response =
                new RingCallback() {
                    @Override
                    public void replied(RingReply reply) {
                        assertTrue(callers.remove(this), "a call is answered twice");
                        cluster.time.trace(() -> id + " answers " + call + " with " + reply);
                        then.accept(reply);
                    }

                    @Override
                    public void failed(Failure failure) {
                        replied(
                                new RingReply.Refused(
                                        RingReply.Reason.SHUTTING_DOWN, failure.toString()));
                    }
                };
        callers.add(response);
        if (process.isPresent()) post(new ReplicaInput.RingCall(call, response));
        else response.failed(new Failure.ShuttingDown());
    }

    public int requestsInFlight() {
        return process.orElseThrow().replica.requestsInFlight();
    }

    int openCalls() {
        return callers.size();
    }
}
