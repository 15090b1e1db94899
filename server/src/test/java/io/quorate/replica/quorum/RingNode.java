package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Reply;
import io.quorate.core.dynamo.Surroundings;
import io.quorate.core.store.Family;
import io.quorate.core.store.MemoryStore;
import io.quorate.core.store.Store;
import io.quorate.replica.Arrival;
import io.quorate.replica.Failure;
import io.quorate.replica.RingAnswer;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/** One simulated machine, and its faults. */
final class RingNode extends RingMember {

    RingDisk disk = new RingDisk(new MemoryStore());
    Ring roster;
    long turns;

    boolean isPaused;
    boolean isJournalStalled;
    boolean isFull;

    private final RingCluster cluster;
    private final List<RingAnswer> callers = new ArrayList<>();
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
    protected Optional<QuorumResident> resident() {
        return process.map(alive -> alive.resident);
    }

    void start() {
        if (process.isPresent()) return;
        process = Optional.of(new RingProcess(cluster, this));
        post(new Arrival.AroundRing(new Surroundings.MembersAre(List.copyOf(cluster.members))));
        post(new Arrival.AroundRing(new Surroundings.VersionIs(cluster.version)));
        post(new Arrival.JournalRoom(!isFull));
        for (RingNode each : cluster.nodes) each.post(new Arrival.Met(id, 1, cluster.version));
    }

    void crash() {
        process.ifPresent(RingProcess::kill);
        process = Optional.empty();
        disk.store.crash();
        cluster.watcher.crashed(this);
        var broken = new Reply.Unknown("the connection broke", Optional.empty());
        List.copyOf(callers).forEach(caller -> caller.replied(broken));
    }

    void restart() {
        crash();
        start();
    }

    /** Starts again on a disk that has less. */
    void restartOn(RingDisk other) {
        crash();
        disk = other;
        lostData();
        start();
    }

    void wipe() {
        restartOn(new RingDisk(new MemoryStore()));
    }

    void tearJournal(int entries) {
        RingDisk torn = disk.copy();
        torn.tear(entries);
        restartOn(torn);
    }

    void rot(Bytes key) {
        losses++;
        disk.store.rot(Family.LATEST, Layout.place(key), Bytes.utf8("rotten"));
    }

    void fillDisk() {
        isFull = true;
        post(new Arrival.JournalRoom(false));
    }

    /** Clears all faults that block it. */
    void mend() {
        isPaused = false;
        isJournalStalled = false;
        isFull = false;
        disk.store.stall(false);
        post(new Arrival.JournalRoom(true));
        takeForDead();
    }

    void takeForDead(RingNode... others) {
        SortedSet<NodeId> dead = new TreeSet<>();
        for (RingNode other : others) dead.add(other.id);
        post(new Arrival.Liveness(new TreeSet<>(), dead));
    }

    void post(Arrival arrival) {
        process.ifPresent(alive -> alive.post(arrival));
    }

    @Override
    protected void call(Call call, Consumer<Reply> then) {
        var answer =
                new RingAnswer() {
                    @Override
                    public void replied(Reply reply) {
                        assertTrue(callers.remove(this), "a call is answered twice");
                        cluster.time.trace(() -> id + " answers " + call + " with " + reply);
                        then.accept(reply);
                    }

                    @Override
                    public void failed(Failure failure) {
                        replied(new Reply.Refused(Reply.Reason.SHUTTING_DOWN, failure.toString()));
                    }
                };
        callers.add(answer);
        if (process.isPresent()) post(new Arrival.RingCall(call, answer));
        else answer.failed(new Failure.ShuttingDown());
    }

    int requestsInFlight() {
        return process.orElseThrow().resident.requestsInFlight();
    }

    int openCalls() {
        return callers.size();
    }
}
