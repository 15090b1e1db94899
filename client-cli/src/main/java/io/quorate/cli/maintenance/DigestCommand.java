package io.quorate.cli.maintenance;

import io.quorate.cli.base.Futures;
import io.quorate.cli.base.KeyspaceScopedCommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.cli.status.PlacedGroups;
import io.quorate.client.DigestComparison;
import io.quorate.client.DigestComparison.MemberDigest;
import io.quorate.client.DigestComparison.State;
import io.quorate.client.DigestComparison.Verdict;
import io.quorate.client.Groups;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.core.Reason;

import picocli.CommandLine.Command;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeSet;

@Command(
        name = "digest",
        description = "Checks that all members hold the same data.",
        footer = {
            "",
            "The members compare their states within seconds of each change. kvctl asks for a",
            "comparison, and prints a DIGEST, a hash of the whole state, for each member. Equal",
            "digests mean equal states.",
            "",
            "The cluster replaces the state of a member that differs from the majority. If no",
            "majority agrees, its group refuses writes until you choose a state, with 'kvctl",
            "transfer-leader' and 'kvctl member'. The exit code is 1 if a member differs or has",
            "found damaged data.",
            "",
            "kvctl checks all groups. With --keyspace, it checks only the group of that keyspace.",
            "",
            "Examples:",
            "  kvctl digest",
            "  kvctl digest -o json"
        })
public final class DigestCommand extends KeyspaceScopedCommand {

    private static final List<Verdict> WORST_FIRST =
            List.of(Verdict.DIVIDED, Verdict.UNSOUND, Verdict.OTHER, Verdict.ALIKE);

    @Override
    protected int run(KvClient client) throws IOException {
        var asked = groups(client).stream().map(each -> each.digests().compareAsync()).toList();
        List<DigestComparison> groups = new ArrayList<>(Futures.successful(asked));
        groups.sort(Comparator.comparingInt(each -> WORST_FIRST.indexOf(each.verdict())));
        boolean allMatch = groups.stream().allMatch(each -> each.verdict() == Verdict.ALIKE);
        // If a group did not answer, throw its error, unless another group has a digest mismatch.
        // The mismatch is more important to report.
        if (allMatch) asked.forEach(Futures::await);
        if (wantsJson()) printJson(json -> fields(json, groups));
        else print(groups);
        return allMatch ? ExitCode.DONE : ExitCode.NOT_FOUND_OR_REFUSED;
    }

    /** A client for each group to check. */
    private List<KvClient> groups(KvClient client) {
        if (namesKeyspace()) return groupsOfKeyspace(client);
        try {
            var numbers = new TreeSet<Integer>();
            client.groups().list().groups().forEach(group -> numbers.add(group.number()));
            PlacedGroups.of(client).forEach(group -> numbers.add(group.number()));
            return numbers.stream().map(client::inGroup).toList();
        } catch (KvException why) {
            if (why.reason() != Reason.UNSUPPORTED) throw why;
            return List.of(client); // The cluster runs a release that has no groups.
        }
    }

    private void print(List<DigestComparison> groups) throws IOException {
        for (int i = 0; i < groups.size(); i++) {
            DigestComparison each = groups.get(i);
            int group = each.header().group();
            if (i > 0) streams().line("");
            if (group != Groups.FIRST || i > 0) streams().line("group " + group);
            table(each).print(streams());
            streams().line(sentence(each));
        }
    }

    private static Table table(DigestComparison all) {
        var table = new Table("ID", "COUNTS", "REVISION", "DIGEST");
        for (MemberDigest member : all.members()) {
            boolean reported = member.state() == State.TOLD;
            table.row(
                    member.state() == State.DAMAGED ? Table.Tone.BAD : Table.Tone.PLAIN,
                    member.node(),
                    member.voter() ? "voter" : "learner",
                    reported ? Long.toString(member.revision()) : "",
                    reported ? digest(member) : word(member.state()));
        }
        return table;
    }

    private static String digest(MemberDigest member) {
        return HexFormat.of().formatHex(member.digest().toArray());
    }

    private static String word(State state) {
        return state == State.OTHER ? "?" : Text.lowerCase(state);
    }

    private static String sentence(DigestComparison all) {
        String at = "At entry " + all.index() + " ";
        return switch (all.verdict()) {
            case ALIKE -> all.index() == 0 ? "Nothing was compared yet." : at + "nobody differs.";
            case UNSOUND -> at + "not all are alike: who differs from the majority is replaced.";
            case DIVIDED -> at + "states differ and no majority is alike: nothing is written.";
            case OTHER -> at + "something is wrong that this kvctl does not know.";
        };
    }

    private static void fields(Json json, List<DigestComparison> groups) {
        fields(json, groups.getFirst());
        List<DigestComparison> others = groups.subList(1, groups.size());
        if (!others.isEmpty()) json.objects("other_groups", others, each -> fields(json, each));
    }

    private static void fields(Json json, DigestComparison all) {
        json.field("index", all.index())
                .field("verdict", Text.lowerCase(all.verdict()))
                .field("sound", all.isSound())
                .objects("members", all.members(), member -> fields(json, member))
                .header(all.header());
    }

    private static void fields(Json json, MemberDigest member) {
        json.field("id", member.node())
                .field("voter", member.voter())
                .field("state", word(member.state()));
        if (member.state() != State.TOLD) return;
        json.field("revision", member.revision()).field("digest", digest(member));
    }

    private List<KvClient> groupsOfKeyspace(KvClient client) {
        try {
            return List.of(inGroup(client));
        } catch (KvException why) {
            if (why.reason() != Reason.UNSUPPORTED) throw why;
            return partitions(client).orElseThrow(() -> why).groups().stream()
                    .map(client::inGroup)
                    .toList();
        }
    }
}
