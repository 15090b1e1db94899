package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.LogTail;
import io.quorate.core.engine.Members;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Which entries a replica holds above those that it knows to be committed.
 *
 * @param replica the replica's id in its group
 * @param applied the last entry that the replica has applied
 * @param runs the later entries, ascending. Under Paxos there may be gaps
 * @param members the group's membership after the entries that the replica would keep
 */
public record TailSummary(
        NodeId replica, EngineKind engine, LogId applied, List<Run> runs, Members members) {

    /** Consecutive entries that were proposed in one term, and last accepted in one round. */
    public record Run(long first, long last, long term, long round) {}

    static List<Run> runsOf(Collection<LogTail.Accepted> entries) {
        List<Run> runs = new ArrayList<>();
        entries.forEach(accepted -> append(runs, accepted.entry().id(), accepted.round()));
        return runs;
    }

    static void append(List<Run> runs, LogId id, long round) {
        boolean continues =
                !runs.isEmpty()
                        && runs.getLast().last == id.index() - 1
                        && runs.getLast().term == id.term()
                        && runs.getLast().round == round;
        long first = continues ? runs.removeLast().first : id.index();
        runs.add(new Run(first, id.index(), id.term(), round));
    }

    Optional<Run> at(long index) {
        return runs.stream().filter(run -> run.first <= index && index <= run.last).findAny();
    }

    /** Whether the voters that are not on these nodes could acknowledge a write by themselves. */
    boolean hasWriteQuorumOutside(Set<NodeId> nodes) {
        return Stream.of(members.voters(), members.nextVoters())
                .anyMatch(voters -> {
                    int quorum = voters.size() / 2 + 1;
                    if (members.writeQuorum() != Members.MAJORITY)
                        quorum = Math.min(quorum, members.writeQuorum());
                    return voters.stream().filter(id -> !nodes.contains(id.node())).count()
                            >= quorum;
                });
    }

    /** The last entry of a Raft log. */
    LogId last() {
        return runs.isEmpty() ? applied : new LogId(runs.getLast().term, runs.getLast().last);
    }

    /** Whether the log has an entry that is known to be committed. */
    boolean holds(LogId committed) {
        return committed.index() <= applied.index()
                || at(committed.index()).filter(run -> run.term == committed.term()).isPresent();
    }
}
