package io.quorate.cli.backup;

import static java.util.stream.Collectors.joining;

import io.quorate.cli.backup.BackupCheckCommand.Checked;
import io.quorate.cli.backup.TrialRestore.Member;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;
import io.quorate.wire.Address;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The kvd commands that start a new cluster from a verified backup, with instructions for the
 * operator.
 */
final class RestorePlan {

    private static final int CLIENT_PORT = 7101;
    private static final int HTTP_PORT = 7301;
    private static final String TLS_DIRECTORY = "/etc/quorate/tls";

    private final Checked checked;
    private final Path file;
    private final NewClusterOptions options;
    private final List<String> restoreFlags;
    private final List<Member> members;

    /**
     * {@code restoreFlags} are the kvd flags that a node needs only at its first start, such as
     * {@code --restore-from}.
     */
    RestorePlan(Checked checked, Path file, NewClusterOptions options, List<String> restoreFlags)
            throws BackupError {
        this.checked = checked;
        this.file = file;
        this.options = options;
        this.restoreFlags = List.copyOf(restoreFlags);
        this.members = options.members(checked.trial().members());
        if (members.isEmpty())
            throw new BackupError(
                    "NO_MEMBERS",
                    "%s can be restored, but does not name its members: give --initial-cluster"
                            .formatted(file));
    }

    /**
     * A member's kvd flags, except the machine-specific ones: its directories and listen addresses.
     */
    private List<String> argv(Member member) {
        return Stream.concat(memberFlags(member).stream(), restoreFlags.stream()).toList();
    }

    private List<String> memberFlags(Member member) {
        List<String> flags = new ArrayList<>(List.of("--id", member.id()));
        if (!member.zone().isEmpty()) flags.addAll(List.of("--zone", member.zone()));
        if (!member.site().isEmpty()) flags.addAll(List.of("--site", member.site()));
        flags.addAll(sharedFlags());
        return flags;
    }

    private List<String> sharedFlags() {
        String all =
                members.stream()
                        .map(member -> member.id() + "=" + member.peer())
                        .collect(joining(","));
        List<String> flags = new ArrayList<>(List.of("--initial-cluster", all));
        String learners =
                members.stream().filter(Member::isLearner).map(Member::id).collect(joining(","));
        if (!learners.isEmpty()) flags.addAll(List.of("--initial-learners", learners));
        if (members.stream().map(Member::site).distinct().count() > 1)
            checked.trial()
                    .standbyTimeout()
                    .ifPresent(timeout -> flags.addAll(List.of("--standby-timeout", timeout)));
        flags.addAll(options.sharedFlags());
        return flags;
    }

    private List<String> machineFlags(Member member) {
        // The default data directory's name includes a hash of the kvd flags, so that it differs
        // from the old node's directory, and from the directory of another restore.
        String hash = HexFormat.of().toHexDigits(List.of(sharedFlags(), restoreFlags).hashCode());
        String data =
                options.dataDirectory()
                        .map(directory -> ownDirectory(directory, member))
                        .orElse("quorate-data/" + member.id() + "-" + hash);
        List<String> flags = new ArrayList<>(List.of("--data-dir", data));
        flags.addAll(List.of("--client-listen", listener(member, CLIENT_PORT).toString()));
        flags.addAll(List.of("--http-listen", listener(member, HTTP_PORT).toString()));
        tlsDirectory()
                .ifPresent(directory ->
                        flags.addAll(List.of("--tls-dir", ownDirectory(directory, member))));
        return flags;
    }

    /**
     * The TLS directory for the nodes, if any. The nodes need a TLS directory if the backup has
     * user authentication enabled and some peer address is not loopback, because kvd then refuses
     * to start without TLS.
     */
    private Optional<String> tlsDirectory() {
        boolean isNeeded =
                checked.trial().hasUsers()
                        && !members.stream().allMatch(member -> member.peer().isLoopback());
        return options.tlsDirectory().or(() -> Optional.of(TLS_DIRECTORY).filter(_ -> isNeeded));
    }

    private String ownDirectory(String directory, Member member) {
        boolean isAlone =
                members.stream().filter(other -> shareMachine(other, member)).count() == 1;
        return isAlone ? directory : directory + "/" + member.id();
    }

    private static boolean shareMachine(Member one, Member other) {
        return (one.peer().isLoopback() && other.peer().isLoopback())
                || one.peer().host().equals(other.peer().host());
    }

    /**
     * The address at which a member will listen. Members that share a machine get consecutive
     * ports, starting at {@code firstPort}. A port that one of those members uses as its peer port
     * is skipped.
     */
    private Address listener(Member member, int firstPort) {
        List<Member> neighbours =
                members.stream().filter(other -> shareMachine(other, member)).toList();
        int port =
                IntStream.iterate(firstPort, candidate -> candidate + 1)
                        .filter(candidate ->
                                neighbours.stream()
                                        .noneMatch(
                                                neighbour -> neighbour.peer().port() == candidate))
                        .skip(neighbours.indexOf(member))
                        .findFirst()
                        .orElseThrow();
        return new Address(member.peer().host(), port);
    }

    private String command(Member member) {
        return Stream.of(List.of("kvd"), memberFlags(member), machineFlags(member), restoreFlags)
                .flatMap(List::stream)
                .map(Text::shellWord)
                .collect(joining(" "));
    }

    private String endpoints() {
        return members.stream()
                .map(member -> "" + listener(member, CLIENT_PORT))
                .collect(joining(","));
    }

    /** The plan as a shell script: the kvd commands, with all explanations as shell comments. */
    String text() {
        var text = new StringBuilder("# " + checked.summary() + "\n");
        checked.warnings().forEach(warning -> text.append("# Warning: " + warning + ".\n"));
        text.append(
                """
                #
                # Before you start the nodes:
                # - Stop each old node that has one of these addresses.
                # - Copy %s to that path on each machine, for the user of kvd.
                # - A backup has no client addresses, cluster name, engine or settings such as
                #   --tls-dir and --history-keep. Change or add those that you need.
                # - If clients have used an earlier restore of this backup, run this command again
                #   with --revision-floor and the highest revision that they have seen.
                """
                        .formatted(file));
        if (tlsDirectory().isPresent())
            text.append(
                    """
                    # - Put the certificate of each node into its --tls-dir. If it is for a cluster
                    #   with another name than quorate, the nodes need that as --cluster-name.
                    """);
        for (Member member : members)
            text.append("\n# On " + member.peer().host() + ":\n" + command(member) + "\n");
        String once =
                restoreFlags.stream()
                        .filter(flag -> flag.startsWith("--"))
                        .collect(joining(" and "));
        text.append(
                """

                # Afterwards:
                # - At later starts, leave out %s, and keep the other flags.
                # - Clients connect to %s.
                """
                        .formatted(once, endpoints()));
        if (checked.trial().hasUsers())
            text.append(
                    """
                    # - Revoke again the keys, certificates, passwords and rights that were revoked
                    #   after the backup.
                    """);
        return text.toString().stripTrailing();
    }

    void fields(Json json) {
        checked.fields(json)
                .field("file", file.toString())
                .objects(
                        "nodes",
                        members,
                        member ->
                                json.field("id", member.id())
                                        .field("argv", argv(member))
                                        .field("command", command(member)));
    }
}
