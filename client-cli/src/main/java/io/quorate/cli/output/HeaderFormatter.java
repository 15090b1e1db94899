package io.quorate.cli.output;

import io.quorate.client.Consistency;
import io.quorate.client.Groups;
import io.quorate.client.Header;
import io.quorate.client.Token;
import io.quorate.client.core.Guarantee;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Formats a response header: which member served a read, and at which consistency level. */
public final class HeaderFormatter {

    private HeaderFormatter() {}

    /** Describes the header in one line of text. */
    public static String describe(Header header) {
        if (header.quorum().isPresent()) return QuorumFormatter.describeRead(header.quorum().get());
        if (isMerged(header))
            return header.node()
                    + " merged all partitions, each "
                    + describeLevel(header.level())
                    + ".";
        String group = header.group() == Groups.FIRST ? "" : " of group " + header.group();
        String who = header.node() + " answered in term " + header.term() + group;
        return who + ": revision " + header.revision() + ", " + describeLevel(header.level()) + ".";
    }

    private static String describeLevel(Optional<Consistency> level) {
        if (level.isEmpty()) return "at a level that this kvctl does not know";
        return switch (level.get()) {
            case Consistency.Linearizable _ ->
                    "linearizable: it shows every write that was acknowledged before the read"
                            + " began";
            case Consistency.Eventual _ ->
                    "eventual: it shows what this member has; other members may have newer data";
            case Consistency.AtRevision _ ->
                    "the past: every member shows the same at this revision";
            case Consistency.InSession(Token _, Set<Guarantee> guarantees) ->
                    "session: " + describeGuarantees(guarantees);
            case Consistency.Bounded(Duration staleness) ->
                    "bounded: it shows every write that was acknowledged "
                            + before(staleness)
                            + " the read began";
        };
    }

    /** Describes a session's read guarantees, in the order of the {@code Guarantee} enum. */
    private static String describeGuarantees(Set<Guarantee> guarantees) {
        List<String> shown = new ArrayList<>();
        for (Guarantee guarantee : EnumSet.copyOf(guarantees)) {
            switch (guarantee) {
                case READ_YOUR_WRITES -> shown.add("all that the session has written");
                case MONOTONIC_READS -> shown.add("all that the session has read");
                case MONOTONIC_WRITES, WRITES_FOLLOW_READS -> {}
            }
        }
        return shown.isEmpty()
                ? "its guarantees are not about reads"
                : "it shows " + String.join(" and ", shown) + "; other members may have newer data";
    }

    private static String before(Duration staleness) {
        return staleness.isZero() ? "before" : staleness.toMillis() + " ms or more before";
    }

    /**
     * The suffix for a write's success message. In a consensus keyspace, the suffix gives the
     * revision: ", revision 7". A quorum (Dynamo-style) keyspace has no revisions, so the suffix
     * names the replicas instead: " on n1 and n3".
     */
    public static String ofWrite(Header header) {
        return header.quorum()
                .map(write -> " " + QuorumFormatter.describeWrite(write))
                .orElse(isMerged(header) ? "" : ", revision " + header.revision());
    }

    /**
     * Whether a response from a consensus keyspace was merged from several partitions. A merged
     * response has no revision.
     */
    private static boolean isMerged(Header header) {
        return header.group() != Groups.FIRST && header.term() == 0 && header.revision() == 0;
    }
}
