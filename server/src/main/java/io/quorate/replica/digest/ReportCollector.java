package io.quorate.replica.digest;

import io.quorate.core.NodeId;
import io.quorate.core.command.DigestReport;
import io.quorate.core.command.DigestReport.Result;
import io.quorate.core.command.DigestReport.Weight;
import io.quorate.core.command.DigestReports;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.Members;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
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

    /** One digest report per member, for the replicated log. Absent reports are marked missing. */
    DigestReports of(Members members) {
        List<DigestReport> all = new ArrayList<>();
        for (Member member : members.members()) {
            Result claim = claims.getOrDefault(member.id(), new Result.Missing());
            all.add(new DigestReport(member.id(), weight(members, member), claim));
        }
        return new DigestReports(index, all);
    }

    /**
     * Whether a member's digest counts as a voter's or a learner's. In a joint configuration, a
     * voter of either the old or the new membership counts as a voter.
     */
    private static Weight weight(Members members, Member member) {
        boolean votes =
                member.now() == Member.Suffrage.VOTER
                        || (members.phase() == Members.Phase.JOINT
                                && member.next() == Member.Suffrage.VOTER);
        return votes ? Weight.VOTER : Weight.LEARNER;
    }
}
