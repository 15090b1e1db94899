package io.quorate.cli.member;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.cli.status.MemberStatuses;
import io.quorate.client.KvClient;
import io.quorate.client.MemberStatus;
import io.quorate.client.MemberStatus.Liveness;
import io.quorate.client.MemberStatus.Peer;
import io.quorate.client.MemberStatus.Phase;
import io.quorate.client.MemberStatus.Standing;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

@Command(
        name = "list",
        description = "Shows the members, and which of them vote.",
        footer = {
            "",
            "COUNTS is 'voter' or 'learner', with an arrow to what the member becomes if a change",
            "is under way. MATCH is the last log entry that is known to be on the member's disk,",
            "and LAG how many entries that is behind the leader. Only a leader knows them.",
            "Under Paxos, MATCH is the last entry that the member has learned.",
            "INCARNATION is the number of the member's data directory: a node with a new directory",
            "has another one. LIVENESS is what the members' probes say: 'alive', 'suspect', 'dead'",
            "or 'unknown'.",
            "",
            "The common time is the median of the members' clocks, and needs three of them.",
            "The true OFFSET is at most ERROR away.",
            "",
            "Examples:",
            "  kvctl member list",
            "  kvctl member list -o json"
        })
final class MemberListCommand extends Subcommand {

    /**
     * The clock offset above which a member's row is highlighted. The monitoring alert ClockIsOff
     * uses the same threshold.
     */
    private static final Duration OFFSET_MAX = Duration.ofMillis(500);

    @Option(
            names = "--liveness",
            description = "Show the column LIVENESS even if the output is not a terminal.")
    private boolean showsLiveness;

    @Option(
            names = "--clocks",
            description = "Show how far each member's clock is ahead of the common time.")
    private boolean showsClocks;

    @Override
    protected int run(KvClient client) throws IOException {
        MemberStatus best = MemberStatuses.best(client, globals().endpoints());
        if (wantsJson()) return printJson(json -> fields(json, best));
        if (showsClocks) {
            clocks(best).print(streams());
            return ExitCode.DONE;
        }
        Table table = table(best);
        // Show the LIVENESS column only on a terminal, or if the user asked for that column.
        // Scripts expect the peer address in the last column.
        if (showsLiveness || streams().outIsTerminal()) {
            var cells = best.members().stream().map(Peer::liveness).map(Text::lowerCase).toList();
            table.addColumn("LIVENESS", cells);
        }
        table.print(streams());
        MemberWriteQuorumCommand.print(best.writeQuorum(), streams());
        String note = note(best);
        if (!note.isEmpty()) streams().line(note);
        return ExitCode.DONE;
    }

    private static Table table(MemberStatus best) {
        var table =
                new Table(
                        "ID",
                        "COUNTS",
                        "STATE",
                        "MATCH",
                        "LAG",
                        "INCARNATION",
                        "ADDRESS",
                        "PEER ADDRESS");
        for (Peer peer : best.members()) {
            boolean leads = peer.id().equals(best.leader());
            boolean isWell = peer.connected() && peer.liveness() != Liveness.DEAD;
            table.row(
                    leads ? Table.Tone.GOOD : isWell ? Table.Tone.PLAIN : Table.Tone.BAD,
                    peer.id(),
                    counts(peer),
                    state(best, peer),
                    isLeader(best) ? Long.toString(peer.matchIndex()) : "?",
                    isLeader(best) ? Long.toString(lag(best, peer)) : "?",
                    incarnation(peer),
                    peer.clientAddress().isEmpty() ? "?" : peer.clientAddress(),
                    peer.peerAddress());
        }
        return table;
    }

    private static Table clocks(MemberStatus best) {
        var table = new Table("ID", "OFFSET", "ERROR");
        for (Peer peer : best.members()) {
            Optional<Duration> certainOffset =
                    peer.clock().map(clock -> clock.offset().abs().minus(clock.error()));
            boolean isOff = certainOffset.orElse(Duration.ZERO).compareTo(OFFSET_MAX) > 0;
            table.row(
                    isOff ? Table.Tone.BAD : Table.Tone.PLAIN,
                    peer.id(),
                    peer.clock().map(clock -> seconds("%+.4fs", clock.offset())).orElse("?"),
                    peer.clock().map(clock -> seconds("%.4fs", clock.error())).orElse("?"));
        }
        return table;
    }

    private static String seconds(String format, Duration time) {
        return String.format(Locale.ROOT, format, micros(time) / 1e6);
    }

    private static long micros(Duration time) {
        return TimeUnit.MICROSECONDS.convert(time);
    }

    private static String counts(Peer peer) {
        String now = word(peer.standing());
        return peer.next() == peer.standing() ? now : now + " -> " + word(peer.next());
    }

    private static String word(Standing standing) {
        return switch (standing) {
            case VOTER -> "voter";
            case LEARNER -> "learner";
            case GONE -> "removed";
            case OTHER -> "?";
        };
    }

    private static String state(MemberStatus best, Peer peer) {
        if (peer.id().equals(best.leader())) return "leader";
        return peer.connected() ? "up" : "not connected";
    }

    /** Whether a leader gave this status. Only a leader knows the other members' progress. */
    private static boolean isLeader(MemberStatus best) {
        return best.role() == MemberStatus.Role.LEADER;
    }

    private static long lag(MemberStatus best, Peer peer) {
        return Math.max(0, best.lastIndex() - peer.matchIndex());
    }

    private static String incarnation(Peer peer) {
        return peer.incarnation() == 0 ? "?" : HexFormat.of().toHexDigits(peer.incarnation());
    }

    /**
     * The note to print below the table of members. It says that no leader is known, or that a
     * membership change is under way. Empty if neither is the case.
     */
    private static String note(MemberStatus best) {
        if (!isLeader(best)) {
            return "No leader is known: this is what " + best.header().node() + " knows.";
        }
        if (best.phase() == Phase.SETTLED || best.phase() == Phase.OTHER) return "";
        return best.phase() == Phase.JOINT
                ? "A change is under way: old and new voters decide together."
                : "A change is under way: new voters catch up.";
    }

    private void fields(Json json, MemberStatus best) {
        json.field("phase", Text.lowerCase(best.phase()))
                .field("leader", best.leader())
                .field("seen_by", best.header().node())
                .objects("members", best.members(), peer -> fields(json, best, peer))
                .field("removed", best.removedIds());
        if (best.writeQuorum() > 0) json.field("write_quorum", best.writeQuorum());
        json.header(best.header());
    }

    private void fields(Json json, MemberStatus best, Peer peer) {
        json.field("id", peer.id())
                .field("standing", word(peer.standing()))
                .field("next", word(peer.next()))
                .field("leader", peer.id().equals(best.leader()))
                .field("connected", peer.connected());
        if (isLeader(best)) {
            json.field("match_index", peer.matchIndex()).field("lag", lag(best, peer));
        }
        json.field("incarnation", incarnation(peer))
                .field("client_address", peer.clientAddress())
                .field("peer_address", peer.peerAddress())
                .field("liveness", Text.lowerCase(peer.liveness()));
        if (!showsClocks || peer.clock().isEmpty()) return;
        json.field("clock_offset_micros", micros(peer.clock().get().offset()))
                .field("clock_error_micros", micros(peer.clock().get().error()));
    }
}
