package io.quorate.cli.doctor;

import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;

/**
 * Builds the commands that {@code kvctl doctor} advises the operator to run. This class has the
 * commands that are needed for more than one kind of problem.
 */
record Commands(ClusterView cluster) {

    /** Stands for the address of a spare machine, which the doctor does not know. */
    static final String NEW_ADDRESS = "NEW_HOST:7201";

    static final String AS_ROOT = " With users on, run the commands as root.";

    /**
     * A warning for the operator about what is lost when a group's keys are exported and imported
     * again.
     */
    static final String EXPORT_LIMITS =
            " The keys lose their history, and those with a lease or a time to live get 24 hours."
                    + " The keyspace gets the limits of its creation: if the import finds it full,"
                    + " raise them with 'kvctl keyspace alter NAME'."
                    + AS_ROOT;

    private static final DateTimeFormatter FILE_TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss").withZone(ZoneOffset.UTC);

    /** A kvctl command whose endpoints are all members that are up. */
    Action kvctl(String... words) {
        return kvctl(cluster.where(Node::isUp), List.of(words));
    }

    /** A kvctl command whose endpoints are only the given members. */
    Action kvctl(Collection<Node> members, List<String> words) {
        List<String> argv = new ArrayList<>(words);
        Collections.addAll(argv, "--endpoints", endpoints(members), "--timeout", "1m");
        return new Action.Kvctl(argv);
    }

    /**
     * The {@code --endpoints} value for reaching the given members. Prefers the addresses at which
     * these members answered the doctor. If none of them answered directly, uses their advertised
     * addresses. If those are unknown too, uses the endpoints that the doctor was started with.
     */
    private String endpoints(Collection<Node> members) {
        List<String> known =
                members.stream()
                        .map(Node::address)
                        .filter(address -> !address.isEmpty())
                        .distinct()
                        .toList();
        List<String> reached = known.stream().filter(cluster.facts::hasAnswerAt).toList();
        if (!reached.isEmpty()) return String.join(",", reached);
        return String.join(",", known.isEmpty() ? cluster.facts.endpoints() : known);
    }

    /**
     * The command that exports a leaderless (quorum) keyspace through the given nodes, with a read
     * quorum of {@code replicas}.
     */
    Action export(RingState ring, List<Node> through, int replicas) {
        List<String> words =
                new ArrayList<>(List.of("export", file(ring), "--keyspace", ring.keyspace()));
        if (replicas != ring.r()) Collections.addAll(words, "--r", Integer.toString(replicas));
        return kvctl(through, words);
    }

    /**
     * The command that exports the keys of a consensus group that has lost its leader. The export
     * makes stale reads from the replica on the node {@code source}.
     */
    Action export(GroupState group, Node source) {
        String name = group.location.getKeyspace();
        var words = new ArrayList<>(List.of("export", file(group), "--keyspace", name, "--stale"));
        group.partition().ifPresent(number -> Collections.addAll(words, "--partition", number));
        return kvctl(List.of(source), words);
    }

    /**
     * The {@code kvctl keyspace recover} command, with the given members as endpoints. The command
     * tells the cluster to stop waiting for a keyspace's lost data, so that the keyspace can serve
     * requests again.
     */
    Action recover(String keyspace, List<Node> members) {
        return kvctl(members, List.of("keyspace", "recover", keyspace, "--accept-data-loss"));
    }

    /**
     * The command that imports a group's exported keys, after {@code keyspace recover} has
     * recreated the group empty.
     */
    Action reimport(GroupState group, List<Node> members) {
        String name = group.location.getKeyspace();
        return kvctl(
                members,
                List.of("import", file(group), "--keyspace", name, "--fallback-ttl", "24h"));
    }

    /**
     * The command that imports a quorum keyspace's exported keys through the given members. The
     * command lowers its read and write quorums (R and W) to the number of these members, if
     * necessary.
     */
    Action reimport(RingState ring, List<Node> members) {
        List<String> words =
                new ArrayList<>(List.of("import", file(ring), "--keyspace", ring.keyspace()));
        String all = Integer.toString(members.size());
        if (members.size() < ring.r()) Collections.addAll(words, "--r", all);
        if (members.size() < ring.w()) Collections.addAll(words, "--w", all);
        return kvctl(members, words);
    }

    private String file(GroupState group) {
        String partition = group.partition().map(number -> "-" + number).orElse("");
        return file(group.location.getKeyspace() + partition, "jsonl");
    }

    private String file(RingState ring) {
        return file(ring.keyspace(), "jsonl");
    }

    /**
     * A name for the output file of an advised command, such as an export or a backup. The name has
     * a timestamp so that the operator can repeat the step: kvctl refuses to overwrite files.
     */
    String file(String keyspace, String ending) {
        return keyspace + "-" + FILE_TIME.format(cluster.facts.time()) + "." + ending;
    }

    /**
     * A stop action for each of these nodes, except those that cannot be running because they are
     * gone or too damaged to start.
     */
    static List<Action> stop(Collection<Node> nodes) {
        return nodes.stream()
                .filter(node -> !node.is(Node.State.GONE) && !node.is(Node.State.DAMAGED))
                .<Action>map(node -> new Action.Stop(node.id()))
                .toList();
    }

    Action join(String id, String peerAddress, String site, String zone) {
        List<String> announced =
                cluster.where(Node::isUp).stream()
                        .map(Commands::announcedAddress)
                        .filter(address -> !address.isEmpty())
                        .distinct()
                        .toList();
        String members =
                String.join(",", announced.isEmpty() ? cluster.facts.endpoints() : announced);
        List<String> argv = new ArrayList<>(List.of("--join", members));
        argv.addAll(ClusterView.siteFlag(site));
        if (!zone.isEmpty()) Collections.addAll(argv, "--zone", zone);
        return new Action.Join(id, peerAddress, argv);
    }

    private static String announcedAddress(Node node) {
        String announced = node.listing().getClientAddress();
        return announced.isEmpty() ? node.address() : announced;
    }

    /**
     * A member id that the cluster has never used, with the same prefix as the id {@code like}. For
     * example, returns n4 if the cluster has used n1 to n3.
     */
    String newName(String like) {
        return newNames(like, 1).getFirst();
    }

    private List<String> newNames(String like, long count) {
        String stem = like.replaceFirst("\\d+$", "");
        String prefix = stem.substring(0, Math.min(stem.length(), 50));
        Set<String> taken = new TreeSet<>(cluster.status.getRemovedIdsList());
        taken.addAll(Node.ids(cluster.nodes()));
        taken.addAll(cluster.facts.gone());
        cluster.facts.answers().forEach(answer -> taken.add(answer.id()));
        long last =
                taken.stream()
                        .filter(id -> id.startsWith(prefix))
                        .map(id -> id.substring(prefix.length()))
                        .filter(rest -> rest.matches("\\d{1,12}"))
                        .mapToLong(Long::parseLong)
                        .max()
                        .orElse(1);
        return LongStream.rangeClosed(1, count).mapToObj(i -> prefix + (last + i)).toList();
    }

    /**
     * The repair step that adds new members on spare machines.
     *
     * @param flags extra flags for {@code kvctl member add}
     */
    Step addMembers(String site, long count, String... flags) {
        List<Node> neighbours = cluster.membersOf(site);
        List<String> ids = newNames(neighbours.isEmpty() ? "n" : neighbours.getLast().id(), count);
        List<String> words = new ArrayList<>(List.of("member", "add"));
        ids.forEach(id -> words.add(id + "=" + NEW_ADDRESS));
        Collections.addAll(words, flags);
        if (cluster.refusesMemberChanges()) words.add("--force");
        List<Action> actions = new ArrayList<>(List.of(kvctl(cluster.where(Node::isUp), words)));
        ids.forEach(id -> actions.add(join(id, NEW_ADDRESS, site, "")));
        String summary =
                count == 1
                        ? "Add the member %s. Put its machine's address in place of NEW_HOST."
                        : "Add the members %s. Put each machine's address in place of NEW_HOST.";
        return Step.of(Step.Kind.ADD_MEMBERS, summary.formatted(String.join(", ", ids)), actions);
    }
}
