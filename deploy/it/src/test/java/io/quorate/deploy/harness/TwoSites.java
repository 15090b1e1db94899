package io.quorate.deploy.harness;

import io.quorate.client.Standby;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A cluster of real nodes with the voters n1 and so on in site east, and learners in site west.
 * Used by one thread.
 */
public final class TwoSites implements AutoCloseable {
    private static final Duration DEADLINE = Duration.ofMinutes(2);

    private final LocalCluster cluster;
    private final List<KvdNode> east;
    private final List<KvdNode> west = new ArrayList<>();

    /** Starts site east, with a node in each environment. */
    public TwoSites(String test, List<NodeEnvironment> environments, String... flags) {
        cluster =
                LocalCluster.startedAt(
                        test, environments.stream().map(it -> in("east", it)).toList(), flags);
        east = cluster.nodes();
    }

    private static NodeEnvironment in(String site, NodeEnvironment environment) {
        return environment.with(Map.of("KVD_SITE", site));
    }

    /** Adds a learner in each environment to site west, and waits until that has caught up. */
    public void addStandbys(List<NodeEnvironment> environments) {
        List<String> command = new ArrayList<>(List.of("member", "add", "--learner"));
        for (NodeEnvironment environment : environments) {
            west.add(cluster.joining("w" + (west.size() + 1), in("west", environment)));
            command.add(west.getLast().member());
        }
        west.forEach(KvdNode::awaitLive);
        cluster.changeMembers(command.toArray(String[]::new));
        west.forEach(KvdNode::awaitReady);
        awaitLag(east.getFirst(), "west", west.size());
    }

    /** Waits until a node shows a site with so many members, and its lag. */
    public static void awaitLag(KvdNode node, String name, int members) {
        awaitStatus(
                node,
                "shows site " + name,
                status ->
                        status.site(name)
                                .filter(site -> site.members().size() == members)
                                .flatMap(TwoSites::lag)
                                .isPresent());
    }

    /** The greatest lag of a site's groups; empty if one is not known. */
    public static Optional<Duration> lag(Standby.Site site) {
        return site.lags().stream().anyMatch(lag -> lag.behind().isEmpty())
                ? Optional.empty()
                : site.lags().stream()
                        .flatMap(lag -> lag.behind().stream())
                        .max(Duration::compareTo);
    }

    /** Waits until the sites are in some state, as one node sees them. */
    public static void awaitStatus(
            KvdNode node, String description, Predicate<Standby.Status> condition) {
        try (var client = LongTimeoutClient.of(node.clientAddress())) {
            node.await(DEADLINE, description, () -> condition.test(client.standby().status()));
        }
    }

    /** The client addresses of some nodes, with commas between. */
    public static String endpoints(List<KvdNode> nodes) {
        return nodes.stream().map(KvdNode::clientAddress).collect(Collectors.joining(","));
    }

    public LocalCluster cluster() {
        return cluster;
    }

    public List<KvdNode> east() {
        return east;
    }

    public List<KvdNode> west() {
        return List.copyOf(west);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
