package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** Compares the logs that replicas of one group have reported, to find the one that goes on. */
record GroupLogs(GroupId group, SortedMap<NodeId, NodeReport> byNode) {

    /**
     * The replica whose log goes on. Under Raft it has the latest last term, and then the highest
     * index (section 5.4.1). Under Paxos it has learned most, and copies what it lacks.
     */
    NodeId best(Collection<NodeId> replicas) {
        NodeId mostApplied =
                Collections.max(
                        replicas,
                        Comparator.comparingLong((NodeId id) -> report(id).applied(group))
                                .thenComparingLong(id -> report(id).index(group)));
        Optional<TailSummary> known =
                tail(mostApplied).filter(its -> its.engine() == EngineKind.RAFT);
        if (known.isEmpty()) return mostApplied;
        // A log with a later last term may lack an entry that is known to be committed (Figure 8).
        LogId committed = known.get().applied();
        return replicas.stream()
                .filter(id -> tail(id).filter(its -> its.holds(committed)).isPresent())
                .max(Comparator.comparing(id -> tail(id).orElseThrow().last()))
                .orElseThrow();
    }

    /** The entries that a node must send next, so that a Paxos source gets what it lacks. */
    record Transfer(NodeId from, StandbyMessage.SendTail request) {}

    /**
     * Finds the first slots in which another replica has accepted another value in a higher ballot
     * than the source. Empty if there is none before the first slot that no replica has filled.
     */
    Optional<Transfer> missing(NodeId source, Collection<NodeId> replicas, long epoch) {
        Optional<TailSummary> own = tail(source).filter(its -> its.engine() == EngineKind.PAXOS);
        if (own.isEmpty()) return Optional.empty();
        List<TailSummary> tails = replicas.stream().flatMap(id -> tail(id).stream()).toList();
        for (long slot = own.get().applied().index() + 1; ; slot = nextBoundary(tails, slot)) {
            TailSummary highest = own.get();
            for (TailSummary other : tails) {
                if (round(other, slot) > round(highest, slot)) highest = other;
            }
            Optional<TailSummary.Run> run = highest.at(slot);
            if (run.isEmpty()) return Optional.empty();
            if (own.get().at(slot).filter(its -> its.term() == run.get().term()).isPresent())
                continue;
            var request =
                    new StandbyMessage.SendTail(
                            epoch, group, slot, run.get().last(), source.node());
            return Optional.of(new Transfer(highest.replica().node(), request));
        }
    }

    private static long round(TailSummary tail, long slot) {
        return tail.at(slot).map(TailSummary.Run::round).orElse(-1L);
    }

    /** The next slot at which a run begins, or before which one ends. */
    private static long nextBoundary(List<TailSummary> tails, long slot) {
        return tails.stream()
                .flatMap(tail -> tail.runs().stream())
                .filter(run -> run.last() >= slot)
                .mapToLong(run -> run.first() > slot ? run.first() : run.last() + 1)
                .min()
                .orElse(slot + 1);
    }

    /** How many revisions a node that is left out has beyond the source's. */
    long changesBeyond(NodeId source, NodeReport other) {
        Optional<TailSummary> its = Optional.ofNullable(other.tails().get(group));
        Optional<TailSummary> kept = tail(source).filter(own -> own.engine() == EngineKind.RAFT);
        boolean isOverwritten =
                its.isPresent()
                        && kept.isPresent()
                        && its.get().last().compareTo(kept.get().last()) < 0;
        long keptRevision = report(source).revisions().getOrDefault(group, 0L);
        return isOverwritten
                ? 0
                : Math.max(0, other.revisions().getOrDefault(group, 0L) - keptRevision);
    }

    private NodeReport report(NodeId replica) {
        return byNode.get(replica.node());
    }

    private Optional<TailSummary> tail(NodeId replica) {
        return Optional.ofNullable(report(replica).tails().get(group));
    }
}
