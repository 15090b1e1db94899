package io.quorate.cli.output;

import io.quorate.client.QuorumReceipt;
import io.quorate.client.Ring;

import java.util.List;
import java.util.StringJoiner;

/**
 * Formats what only quorum (Dynamo-style) keyspaces return: replicas, hinted handoffs and read
 * repairs.
 */
public final class QuorumFormatter {

    private QuorumFormatter() {}

    /** The members that have stored a write, as in "on n1 and n3". */
    static String describeWrite(QuorumReceipt write) {
        String hints = write.hints().isEmpty() ? "" : ", and as a hint on " + all(write.hints());
        String siblings = write.values() < 2 ? "" : "; the key has " + write.values() + " values";
        return "on " + all(write.replicas()) + hints + siblings;
    }

    /** The replicas that answered a read, and the read repairs that they got. */
    static String describeRead(QuorumReceipt read) {
        var text = new StringJoiner("; ", "", ".").add(all(read.replicas()) + " answered");
        if (read.repairs().isEmpty() && read.replicas().size() > 1) text.add("they agreed");
        read.repairs().forEach(repair -> text.add(repair.replica() + " " + describeRepair(repair)));
        return text.toString();
    }

    private static String describeRepair(QuorumReceipt.Repair repair) {
        List<String> lacked = repair.lacked();
        if (!lacked.isEmpty()) return "lacked " + all(lacked) + " and was sent " + it(lacked);
        if (repair.outdated().isEmpty()) return "had missed a delete and was sent it";
        return "still had "
                + all(repair.outdated())
                + " and was told to drop "
                + it(repair.outdated());
    }

    private static String it(List<String> names) {
        return names.size() == 1 ? "it" : "them";
    }

    /** Joins names, as in "n1, n2 and n3". */
    public static String all(List<String> names) {
        if (names.size() < 2) return names.isEmpty() ? "no member" : names.getFirst();
        return String.join(", ", names.subList(0, names.size() - 1)) + " and " + names.getLast();
    }

    static void fields(Json json, QuorumReceipt receipt) {
        json.object("quorum")
                .field("replicas", receipt.replicas())
                .field("hints", receipt.hints())
                .field("context", receipt.context().toString())
                .field("writes", receipt.writes())
                .field("values", receipt.values())
                .objects("repairs", receipt.repairs(), repair -> fields(json, repair))
                .end();
    }

    private static void fields(Json json, QuorumReceipt.Repair repair) {
        json.field("replica", repair.replica())
                .field("lacked", repair.lacked())
                .field("outdated", repair.outdated());
    }

    public static void fields(Json json, Ring ring) {
        json.object("ring")
                .field("copies", ring.copies())
                .field("r", ring.r())
                .field("w", ring.w())
                .field("conflict", rule(ring))
                .field("replicas", ring.replicas())
                .field("joining", ring.joining())
                .field("leaving", ring.leaving())
                .field("conflicts", ring.conflicts());
        if (!ring.awaited().isEmpty()) json.field("awaited", ring.awaited());
        if (ring.target().isPresent()) {
            var target = ring.target().get();
            json.object("target")
                    .field("copies", target.copies())
                    .field("r", target.r())
                    .field("w", target.w())
                    .field("replicas", target.replicas())
                    .end();
        }
        json.end();
    }

    public static String describe(Ring ring) {
        String text = sizes(ring.copies(), ring.r(), ring.w());
        text += ", " + rule(ring) + ", on " + all(ring.replicas());
        if (ring.target().isPresent()) {
            var next = ring.target().get();
            text += "; changes to " + sizes(next.copies(), next.r(), next.w());
            text += " on " + all(next.replicas());
        }
        return text
                + clause("joining", ring.joining())
                + clause("leaving", ring.leaving())
                + clause("waits for", ring.awaited())
                + (ring.conflicts() == 0 ? "" : "; keys with several values: " + ring.conflicts());
    }

    private static String sizes(int copies, int r, int w) {
        return "N=%d R=%d W=%d".formatted(copies, r, w);
    }

    /** The text "; LABEL: n1 and n2", or nothing if there are no members. */
    public static String clause(String label, List<String> members) {
        return members.isEmpty() ? "" : "; " + label + ": " + all(members);
    }

    private static String rule(Ring ring) {
        return switch (ring.conflict()) {
            case SIBLINGS -> "siblings";
            case LAST_WRITER_WINS -> "lww";
            case COUNTER -> "counter";
            case SET -> "set";
        };
    }
}
