package io.quorate.cli.backup;

import io.quorate.cli.backup.TrialRestore.Member;
import io.quorate.wire.Address;

import picocli.CommandLine.Option;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The options that describe the new cluster that a restore creates. kvd checks their values. */
final class NewClusterOptions {

    enum Engine {
        raft,
        paxos
    }

    @Option(
            names = "--initial-cluster",
            paramLabel = "N=H:P,...",
            description =
                    "The new members and their peer addresses. Default: those of the backup. A"
                            + " member that keeps its name keeps its zone and site.")
    private Optional<String> initialCluster = Optional.empty();

    @Option(
            names = "--initial-learners",
            paramLabel = "N,...",
            description =
                    "The members of --initial-cluster without a vote. Default: as in the backup.")
    private Optional<String> initialLearners = Optional.empty();

    @Option(
            names = "--cluster-name",
            paramLabel = "NAME",
            description = "The cluster's name, which certificates must have. Default: quorate.")
    private Optional<String> name = Optional.empty();

    @Option(
            names = "--engine",
            paramLabel = "ENGINE",
            description = "The engine of group 1: ${COMPLETION-CANDIDATES}. Default: raft.")
    private Optional<Engine> engine = Optional.empty();

    @Option(
            names = "--revision-floor",
            paramLabel = "REVISION",
            description =
                    "If the backup was restored before: the highest revision that clients have"
                            + " seen. Default: the highest in DEST's backups of other histories.")
    private Optional<Long> floor = Optional.empty();

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description =
                    "Each node's empty data directory; DIR/ID for nodes that share a host."
                            + " Default: a new one in quorate-data.")
    private Optional<String> dataDirectory = Optional.empty();

    @Option(
            names = "--node-tls-dir",
            paramLabel = "DIR",
            description =
                    "Each node's --tls-dir; DIR/ID for nodes that share a host. Default:"
                            + " /etc/quorate/tls if the backup's users need TLS, else none.")
    private Optional<String> tlsDirectory = Optional.empty();

    Optional<String> dataDirectory() {
        return dataDirectory;
    }

    Optional<String> tlsDirectory() {
        return tlsDirectory;
    }

    /**
     * The kvd flags that all members of the new cluster need at every start, except the flags that
     * list the members.
     */
    List<String> sharedFlags() {
        List<String> flags = new ArrayList<>();
        name.ifPresent(given -> flags.addAll(List.of("--cluster-name", given)));
        engine.ifPresent(engine -> flags.addAll(List.of("--engine", engine.name())));
        return flags;
    }

    List<String> floorFlags(OptionalLong byDefault) {
        long revision = floor.orElse(byDefault.orElse(0));
        return revision == 0 ? List.of() : List.of("--revision-floor", Long.toString(revision));
    }

    /**
     * The kvd flags for the trial restore, which checks a backup on this machine. The flags make
     * kvd act as the new cluster's first member, so that kvd also validates the options that
     * describe the new cluster.
     *
     * @throws IllegalArgumentException if the members are malformed
     */
    List<String> trialFlags() {
        List<String> flags = sharedFlags();
        if (initialCluster.isEmpty()) {
            if (initialLearners.isPresent())
                throw new IllegalArgumentException("--initial-learners needs --initial-cluster");
            return flags;
        }
        var first = addresses().entrySet().iterator().next();
        flags.addAll(List.of("--id", first.getKey(), "--initial-cluster", initialCluster.get()));
        // Listen on loopback, because the member's host name may not resolve on this machine.
        flags.addAll(List.of("--peer-listen", "127.0.0.1:7201"));
        flags.addAll(List.of("--advertise-peer", first.getValue().toString()));
        initialLearners.ifPresent(
                learners -> flags.addAll(List.of("--initial-learners", learners)));
        return flags;
    }

    private Map<String, Address> addresses() {
        var addresses = new LinkedHashMap<String, Address>();
        for (String member : initialCluster.orElseThrow().split(",", -1)) {
            String[] parts = member.split("=", 2);
            if (parts.length < 2)
                throw new IllegalArgumentException(
                        "--initial-cluster: '" + member + "' is not NAME=HOST:PORT");
            addresses.put(parts[0].strip(), Address.parse(parts[1].strip()));
        }
        return addresses;
    }

    /** The members of the new cluster; empty if neither the options nor the backup name them. */
    List<Member> members(List<Member> saved) {
        if (initialCluster.isEmpty()) return saved;
        Map<String, Member> savedById = new LinkedHashMap<>();
        saved.forEach(member -> savedById.put(member.id(), member));
        Map<String, Address> addresses = addresses();
        List<String> learners =
                initialLearners
                        .map(names -> List.of(names.strip().split("\\s*,\\s*", -1)))
                        .orElseGet(() -> savedLearners(saved, addresses));
        // Choose a site (data center) for the members that the backup does not list. If their site
        // were left empty, they would count as a separate site. Use the site of a voter that is in
        // both the backup and the new cluster.
        String primarySite =
                saved.stream()
                        .filter(member -> addresses.containsKey(member.id()) && !member.isLearner())
                        .map(Member::site)
                        .findFirst()
                        .orElse("");
        List<Member> members = new ArrayList<>();
        addresses.forEach((id, peer) -> {
            Optional<Member> old = Optional.ofNullable(savedById.get(id));
            String zone = old.map(Member::zone).orElse("");
            String site = old.map(Member::site).orElse(primarySite);
            members.add(new Member(id, peer, learners.contains(id), zone, site));
        });
        return members;
    }

    /**
     * The new cluster's learners: the members that are learners in the backup. If that would leave
     * the new cluster without a voter, returns no learners.
     */
    private static List<String> savedLearners(List<Member> saved, Map<String, Address> addresses) {
        List<String> learners = saved.stream().filter(Member::isLearner).map(Member::id).toList();
        return learners.containsAll(addresses.keySet()) ? List.of() : learners;
    }
}
