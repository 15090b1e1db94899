package io.quorate.replica.digest;

import io.quorate.core.NodeId;
import io.quorate.core.command.DigestReport;
import io.quorate.core.command.DigestReport.Result;
import io.quorate.core.command.DigestReport.Weight;
import io.quorate.core.command.DigestReports;
import io.quorate.core.engine.Members;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/** Collects the members' digest reports for the highest index reported so far. */
final class ReportCollector {

    private final SortedMap<NodeId, Result> claims = new TreeMap<>();
    private long index;

    void add(long of, NodeId node, Result claim) {
        if (of < index) return;
        if (of > index) claims.clear();
        index = of;
        claims.put(node, claim);
    }

    /**
     * One digest report per member, for the replicated log. Absent reports are marked missing. In a
     * joint configuration, a voter of either the old or the new membership counts as a voter.
     */
    DigestReports of(Members members) {
        List<DigestReport> all = new ArrayList<>();
        SortedSet<NodeId> learners = members.learners();
        for (NodeId member : members.ids()) {
            Weight weight = learners.contains(member) ? Weight.LEARNER : Weight.VOTER;
            Result claim = claims.getOrDefault(member, new Result.Missing());
            all.add(new DigestReport(member, weight, claim));
        }
        return new DigestReports(index, all);
    }
}
