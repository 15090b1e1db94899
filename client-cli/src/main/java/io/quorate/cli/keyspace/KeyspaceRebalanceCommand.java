package io.quorate.cli.keyspace;

import io.quorate.cli.base.Interruption;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.keyspace.RebalancePlan.Move;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.QuorumFormatter;
import io.quorate.cli.status.MemberStatuses;
import io.quorate.client.Keyspace;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KeyspaceResult;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.MemberStatus;
import io.quorate.client.Placement;
import io.quorate.client.Ring;
import io.quorate.client.RingAlteration;
import io.quorate.client.core.Reason;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

@Command(
        name = "rebalance",
        description = "Spreads the copies of all quorum keyspaces over the zones and members.",
        footer = {
            "",
            "Run it after you have added a member or a zone. Without --apply it only shows its",
            "plan. It moves one keyspace after the other, and all go on serving. --timeout limits",
            "each request, not the whole command.",
            "",
            "Examples:",
            "  kvctl keyspace rebalance",
            "  kvctl keyspace rebalance --apply"
        })
final class KeyspaceRebalanceCommand extends Subcommand {

    @Option(names = "--apply", description = "Move the copies, and return when all have moved.")
    private boolean applies;

    @Override
    protected int run(KvClient client) throws IOException {
        List<Keyspace> rings =
                client.keyspaces().list().keyspaces().stream()
                        .filter(keyspace -> keyspace.ring().isPresent())
                        .toList();
        Map<String, String> zones =
                zonesWithPlacement(client).orElseGet(() -> zonesOfVoters(client));
        for (Keyspace keyspace : rings) {
            Ring ring = keyspace.ring().orElseThrow();
            if (ring.target().isEmpty()
                    && ring.joining().isEmpty()
                    && ring.leaving().isEmpty()
                    && zones.keySet().containsAll(ring.replicas())) continue;
            String why = "the replicas of " + keyspace.name() + " are still changing";
            return refuseUnchanged("CHANGE_IN_PROGRESS", why);
        }
        List<Move> plan = RebalancePlan.of(rings, zones);
        if (!wantsJson()) print(plan);
        for (Move move : applies ? plan : List.<Move>of()) {
            var alteration = RingAlteration.NONE.withReplicas(move.to());
            KeyspaceResult begun =
                    client.keyspaces()
                            .alter(move.keyspace().name(), KeyspaceLimits.NONE, alteration);
            KeyspaceResult moved = new AlterationWait(this, client).until(begun);
            if (wasInterrupted()) return Interruption.EXIT_CODE;
            if (!wantsJson()) KeyspaceFormatter.print(this, moved);
            streams().flush();
        }
        if (wantsJson()) printJson(json -> fields(json, plan));
        return ExitCode.DONE;
    }

    /**
     * Maps each member that can hold replicas to its zone. Empty unless the cluster's replica
     * placement (see {@code kvctl placement}) manages at least one quorum (leaderless) keyspace.
     *
     * <p>A member, whether voter or learner, can hold replicas if all of these are true:
     *
     * <ul>
     *   <li>Its site (data center) has at least one voter.
     *   <li>It is not being drained.
     *   <li>It is up, or already holds a replica.
     * </ul>
     */
    private static Optional<Map<String, String>> zonesWithPlacement(KvClient client) {
        Placement.Status status;
        try {
            status = client.placement().status();
        } catch (KvException why) {
            if (why.reason() == Reason.UNSUPPORTED) return Optional.empty();
            throw why;
        }
        if (status.rings().isEmpty()) return Optional.empty();
        List<String> primary =
                status.members().stream()
                        .filter(Placement.Member::isVoter)
                        .map(Placement.Member::site)
                        .toList();
        Map<String, String> zones = new TreeMap<>();
        for (Placement.Member member : status.members()) {
            boolean isUsable = member.isUp() || !status.groupsOn(member.id()).isEmpty();
            if (isUsable && !member.isDraining() && primary.contains(member.site()))
                zones.put(member.id(), member.zone());
        }
        return Optional.of(zones);
    }

    private Map<String, String> zonesOfVoters(KvClient client) {
        Map<String, String> zones = new TreeMap<>();
        MemberStatus newest =
                Collections.max(
                        MemberStatuses.require(client, globals().endpoints()).statuses(),
                        Comparator.comparingLong(MemberStatus::appliedIndex));
        for (MemberStatus.Peer member : newest.members()) {
            if (member.standing() == MemberStatus.Standing.VOTER)
                zones.put(member.id(), member.zone());
        }
        return zones;
    }

    private void print(List<Move> plan) throws IOException {
        for (Move move : plan) {
            String from = QuorumFormatter.all(without(move.from(), move.to()));
            String to = QuorumFormatter.all(without(move.to(), move.from()));
            streams().line(move.keyspace().name() + ": from " + from + " to " + to);
        }
        if (plan.isEmpty()) streams().line("The quorum keyspaces are balanced.");
        else if (!applies) streams().line("Nothing was changed. To go on, add --apply.");
        streams().flush();
    }

    private static List<String> without(List<String> members, List<String> others) {
        return members.stream().filter(member -> !others.contains(member)).toList();
    }

    private void fields(Json json, List<Move> plan) {
        json.field("applied", applies).objects("moves", plan, move -> fields(json, move));
    }

    private static void fields(Json json, Move move) {
        json.field("keyspace", move.keyspace().name())
                .field("from", move.from())
                .field("to", move.to());
    }
}
