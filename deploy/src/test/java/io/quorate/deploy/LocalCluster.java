package io.quorate.deploy;

import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.MemberStatus;
import io.quorate.client.MemberStatus.Peer;
import io.quorate.client.MemberStatus.Phase;
import io.quorate.client.QuorumOptions;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A cluster of real {@code kvd} processes, with data of its own. Close its clients first: closing
 * the cluster checks that no node still holds anything for them, and kills the nodes. The logs stay
 * in {@code target/it}. Used by one thread.
 */
public final class LocalCluster implements AutoCloseable {

    private static final Duration ELECTION_DEADLINE = Duration.ofSeconds(60);
    private static final Duration CHANGE_DEADLINE = Duration.ofMinutes(2);
    private static final int OUTCOME_UNKNOWN = 4;

    /** The highest cluster version of this release. */
    private static final int NEWEST_VERSION = 4;

    private final Path directory;
    private final List<KvdProcess> nodes = new ArrayList<>();
    private final String initialCluster;
    private final String[] moreFlags;
    private boolean isCalm;

    private LocalCluster(String test, int size, String... moreFlags) {
        this(test, Stream.generate(Place::onLoopback).limit(size).toList(), moreFlags);
    }

    private LocalCluster(String test, List<Place> places, String... moreFlags) {
        this.moreFlags = moreFlags;
        directory = Distribution.freshDirectory(test);
        for (Place place : places) {
            nodes.add(new KvdProcess("n" + (nodes.size() + 1), directory, place, moreFlags));
        }
        initialCluster = nodes.stream().map(KvdProcess::member).collect(Collectors.joining(","));
    }

    /** Members n1 to n-size, none of them started. */
    static LocalCluster of(String test, int size, String... moreFlags) {
        return new LocalCluster(test, size, moreFlags);
    }

    /** Members n1 to n-size, all of them ready, with extra flags. */
    public static LocalCluster started(String test, int size, String... moreFlags) {
        return new LocalCluster(test, size, moreFlags).allStarted();
    }

    /**
     * As {@link #started}, for a test that a chance election would disturb: see {@link #calmDown}.
     */
    static LocalCluster calm(String test, int size, String... moreFlags) {
        var cluster = new LocalCluster(test, size, moreFlags);
        cluster.calmDown();
        return cluster.allStarted();
    }

    /** Members n1 and so on, each in its own environment, all of them ready. */
    public static LocalCluster startedAt(String test, List<Place> places, String... moreFlags) {
        return new LocalCluster(test, places, moreFlags).allStarted();
    }

    private LocalCluster allStarted() {
        try {
            startAll();
            awaitNewestVersion();
            return this;
        } catch (Throwable failed) {
            killAll();
            throw failed;
        }
    }

    /**
     * Nodes that start from now on get a long election timeout, so a leader keeps its place through
     * a stall of some seconds. Only the first node of {@link #startAll} keeps the short one if
     * nobody leads: it wins the election soon, and then transfers the leadership. It is also the only one that
     * soon notices a paused leader.
     */
    void calmDown() {
        isCalm = true;
    }

    /** Starts all that do not run, and waits until each is ready. */
    void startAll() {
        boolean isNextCalm = isCalm && leader().isPresent();
        for (KvdProcess node : nodes) {
            if (node.isAlive()) continue;
            node.setCalm(isNextCalm);
            node.start(initialCluster);
            isNextCalm = isCalm;
        }
        for (KvdProcess node : nodes) node.awaitReady();
        if (isCalm) awaitLeader();
    }

    /** A new cluster refuses what older releases lack, until its leader has met all members. */
    void awaitNewestVersion() {
        try (var client = PatientClient.of(endpoints())) {
            for (KvdProcess node : nodes) {
                node.await(
                        CHANGE_DEADLINE,
                        "has cluster version " + NEWEST_VERSION,
                        () ->
                                client.statusAsync(node.clientAddress())
                                        .thenApply(its -> its.clusterVersion() >= NEWEST_VERSION)
                                        .exceptionally(_ -> false)
                                        .join());
            }
        }
    }

    /** Waits until each member reaches all replicas of a quorum keyspace. */
    void awaitReplicas(String keyspace) {
        for (KvdProcess node : nodes) {
            try (KvClient one = PatientClient.of(node.clientAddress())) {
                int all =
                        one.keyspaces().describe(keyspace).keyspace().ring().orElseThrow().copies();
                one.with(one.options().withQuorum(QuorumOptions.of(all, all)))
                        .keyspace(keyspace)
                        .get(Bytes.utf8("none"));
            }
        }
    }

    /** Starts one node, with flags that are for this start alone; does not wait for it. */
    public void start(KvdProcess node, String... once) {
        node.setCalm(isCalm);
        node.start(initialCluster, once);
    }

    /** A new node that waits to be added; does not wait for it. */
    KvdProcess joining(String id) {
        return joining(new KvdProcess(id, directory, moreFlags));
    }

    /** A node on the disk of one that is gone, which waits to be added; does not wait for it. */
    KvdProcess joiningOnTheDiskOf(KvdProcess gone, String id) {
        return joining(gone.successor(id));
    }

    /** A node on its disk at other addresses. Its process has ended, and none is started. */
    KvdProcess moved(KvdProcess node) {
        KvdProcess moved = node.successor(node.id());
        nodes.set(nodes.indexOf(node), moved);
        return moved;
    }

    private KvdProcess joining(KvdProcess node) {
        String members = endpoints();
        nodes.add(node);
        node.setCalm(isCalm);
        node.join(members);
        return node;
    }

    public List<KvdProcess> nodes() {
        return List.copyOf(nodes);
    }

    /** The node of an id such as n1. */
    KvdProcess node(String id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
    }

    /** What {@code --initial-cluster} says. */
    String initialCluster() {
        return initialCluster;
    }

    /** The clients' addresses of all members, with commas between. */
    String endpoints() {
        return nodes.stream().map(KvdProcess::clientAddress).collect(Collectors.joining(","));
    }

    /** Runs kvctl against all members, in this process; it must end with this exit code. */
    Finished kvctl(int code, String... arguments) {
        return InProcess.kvctl(endpoints(), arguments).expect(code);
    }

    /** The same with the distribution's kvctl, in a process of its own. */
    Finished packagedKvctl(int code, String... arguments) {
        var variables = Map.of("KVCTL_ENDPOINTS", endpoints());
        return Finished.run("kvctl", variables, new byte[0], arguments).expect(code);
    }

    /**
     * Runs a {@code kvctl member} command, and again if an election leaves its outcome unknown. The
     * cluster may then refuse it as done already, so wait for its effect.
     */
    void changeMembers(String... arguments) {
        Finished ended = InProcess.kvctl(endpoints(), arguments);
        if (ended.exitCode() != OUTCOME_UNKNOWN) ended.expect(0);
        while (ended.exitCode() == OUTCOME_UNKNOWN) ended = InProcess.kvctl(endpoints(), arguments);
    }

    /** Waits until a living node leads, and returns it. After {@link #calmDown}, that is a node with the long timeout. */
    KvdProcess awaitLeader() {
        List<KvdProcess> alive = nodes.stream().filter(KvdProcess::isAlive).toList();
        List<KvdProcess> found = new ArrayList<>();
        alive.getFirst()
                .await(
                        ELECTION_DEADLINE,
                        "or another leads",
                        () -> leader().filter(this::keepsLeading).map(found::add).isPresent());
        return found.getFirst();
    }

    private boolean keepsLeading(KvdProcess leader) {
        if (!isCalm || leader.isCalm()) return true;
        askToHandOver(leader.clientAddress(), "");
        return false;
    }

    /** Requests leadership transfers until this node leads. One fails if it takes an election timeout. */
    void makeLeader(KvdProcess node) {
        node.await(
                ELECTION_DEADLINE,
                "leads",
                () -> {
                    askToHandOver(endpoints(), node.id());
                    return node.leads();
                });
    }

    private static void askToHandOver(String endpoints, String to) {
        try (var client = PatientClient.of(endpoints)) {
            client.cluster().transferLeadership(to).exceptionally(_ -> null).join();
        }
    }

    /** Waits until a change of the members is over, according to the leader. */
    void awaitVoters(KvClient client, String... voters) {
        nodes.stream()
                .filter(KvdProcess::isAlive)
                .findFirst()
                .orElseThrow()
                .await(
                        CHANGE_DEADLINE,
                        "or another leads the voters " + List.of(voters),
                        () -> leader().filter(node -> leads(node, client, voters)).isPresent());
    }

    private static boolean leads(KvdProcess leader, KvClient client, String... voters) {
        MemberStatus status = client.statusAsync(leader.clientAddress()).join();
        List<String> now = status.members().stream().map(Peer::id).toList();
        return status.phase() == Phase.SETTLED && now.equals(List.of(voters));
    }

    private Optional<KvdProcess> leader() {
        return nodes.stream().filter(KvdProcess::isAlive).filter(KvdProcess::leads).findFirst();
    }

    @Override
    public void close() {
        try {
            List<KvdProcess> alive = nodes.stream().filter(KvdProcess::isAlive).toList();
            alive.forEach(KvdProcess::resume); // A test that fails may leave a node paused.
            alive.forEach(KvdProcess::awaitRest);
        } finally {
            killAll();
        }
    }

    private void killAll() {
        for (KvdProcess node : nodes) if (node.isAlive()) node.kill();
        for (KvdProcess node : nodes) node.close();
    }
}
