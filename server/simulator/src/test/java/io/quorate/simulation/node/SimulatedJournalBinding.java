package io.quorate.simulation.node;

import io.quorate.core.NodeId;
import io.quorate.replica.node.DataDirStatus;
import io.quorate.replica.node.IncarnationCheck;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What a node's data directory says of the node and of its peers. It goes with the disk. */
public final class SimulatedJournalBinding implements IncarnationCheck.PeerIncarnations {

    private final Map<NodeId, Long> met = new TreeMap<>();
    private final long incarnation;
    private final boolean isSecond;
    private DataDirStatus footing = new DataDirStatus.New();

    private SimulatedJournalBinding(long incarnation, boolean isSecond) {
        this.incarnation = incarnation;
        this.isSecond = isSecond;
    }

    /** Of the node's first disk. */
    static SimulatedJournalBinding first(int host) {
        return new SimulatedJournalBinding(host + 1L, false);
    }

    /** Of the empty disk that takes the place of one that was lost. */
    SimulatedJournalBinding second() {
        return new SimulatedJournalBinding(incarnation + 1_000, true);
    }

    long incarnation() {
        return incarnation;
    }

    /** Whether the node has lost a disk, and does not know it. */
    public boolean isSecond() {
        return isSecond;
    }

    public DataDirStatus footing() {
        return footing;
    }

    void keep(DataDirStatus next) {
        footing = next;
    }

    @Override
    public Optional<Long> register(NodeId peer, long its) {
        long known = met.computeIfAbsent(peer, _ -> its);
        return known == its ? Optional.empty() : Optional.of(known);
    }
}
