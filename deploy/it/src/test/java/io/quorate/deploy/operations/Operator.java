package io.quorate.deploy.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.RangeQuery;
import io.quorate.client.Ring;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.TestCertificates;

import tools.jackson.databind.JsonNode;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Follows docs/operating.md, and makes faults. Each method leaves a cluster without a fault. It
 * waits only for what the manual tells an operator to wait for. For one thread.
 */
final class Operator {

    private final BalancedCluster cluster;
    private final ClientLoad load;
    private final StepChecks checks;
    private final Random random;
    private int backups;
    private int destinations;
    private int deployments;

    Operator(BalancedCluster cluster, ClientLoad load, StepChecks checks, Random random) {
        this.cluster = cluster;
        this.load = load;
        this.checks = checks;
        this.random = random;
    }

    /** Starts the first members, creates a keyspace of each kind, and turns users on. */
    static void setUp(BalancedCluster cluster) {
        cluster.bootstrap(Stream.generate(cluster::newId).limit(BalancedCluster.SIZE).toList());
        for (KeyspaceKind kind : KeyspaceKind.operated()) create(cluster, kind);
        if (TestCertificates.isOn()) cluster.users.turnOn();
        if (!ClusterUsers.hasTenant()) return;
        create(cluster, ClusterUsers.TENANT, "--group new --copies 3 --max-bytes 64MiB");
        cluster.users.addTenant();
    }

    private static void create(BalancedCluster cluster, KeyspaceKind kind) {
        create(cluster, kind.keyspace(), kind.options);
        configure(cluster, kind);
    }

    /** A new cluster refuses groups until its version has risen. */
    private static void create(BalancedCluster cluster, String name, String options) {
        String create = "keyspace create " + name + " " + options;
        Eventually.holds(() -> {
            ProgramResult ended = cluster.kvctl(create + " -o json");
            if (!ended.err().contains("KEYSPACE_EXISTS")) ended.expect(0);
        });
    }

    private static void configure(BalancedCluster cluster, KeyspaceKind kind) {
        if (kind.writeQuorum == 0) return;
        int group = cluster.client.groups().of(kind.keyspace());
        Eventually.changesMembers(
                () -> cluster.kvctl("member write-quorum " + kind.writeQuorum + " " + group));
    }

    void add() {
        OperatedMember added = cluster.provision(cluster.newId());
        cluster.change("member add " + added.process().member());
        join(added);
    }

    void remove() {
        OperatedMember removed = drawVictim();
        drain(removed);
        Runnable removal = () -> cluster.change("member remove " + removed.id + " --wait");
        if (OperatedMember.isThisBuild()) {
            try (var client = new ForwardedClient(removed)) {
                client.assertWatchEndsAt(removal);
            }
        } else {
            removal.run();
        }
        retire(removed);
    }

    void replace() {
        OperatedMember old = drawVictim();
        drain(old);
        replace(old);
    }

    private void drain(OperatedMember member) {
        if (OperatedMember.isThisBuild()) cluster.change("member drain --wait " + member.id);
    }

    /**
     * A replica of the placed group moves by hand, and then a drain moves its leader's. Meanwhile a
     * backup goes to a destination that another cluster has used.
     */
    void moveReplicas() {
        List<String> holders = placedReplicas();
        String free = drawOtherThan(holders);
        String move = "group move --wait " + KeyspaceKind.PLACED.keyspace() + " ";
        assertRefused(
                move + holders.getFirst() + " " + holders.getLast(), "UNFIT_CHANGE", "already");
        cluster.change(move + holders.getFirst() + " " + free);
        load.audit();
        OperatedMember leader = cluster.member(leader(KeyspaceKind.PLACED));
        assertRefused("member remove " + leader.id, "WOULD_LOSE_QUORUM", "member drain");
        var destination = new SharedDestination(cluster, "shared-" + ++destinations);
        cluster.change("member drain " + leader.id);
        destination.save();
        drain(leader);
        cluster.change("member drain --cancel " + leader.id);
        destination.fetchOwn();
    }

    private void replace(OperatedMember old, String... options) {
        OperatedMember added = cluster.provision(cluster.newId());
        String replace = "member replace " + old.id + " " + added.process().member();
        cluster.change(replace + " " + String.join(" ", options));
        join(added);
        retire(old);
    }

    /** The new member's port is mistyped, and corrected before the member starts. */
    private void replaceWithTypo(OperatedMember old) {
        OperatedMember added = cluster.provision(cluster.newId());
        String mistyped = added.id + "=" + added.process().httpAddress();
        cluster.change("member replace " + old.id + " " + mistyped);
        cluster.change("member update " + added.process().member());
        join(added);
        retire(old);
    }

    /** All disks are full, and a new node takes a replica. It leaves once there is space again. */
    void addToFullCluster() {
        cluster.members().forEach(member -> member.disk.fillToReserve());
        Eventually.holds(() -> {
            String health = cluster.kvctl("health --all").text();
            for (String id : cluster.ids())
                assertTrue(health.contains(id + " " + MemberCondition.FULL.health), health);
        });
        OperatedMember added = cluster.provision(cluster.newId());
        cluster.change("member add --learner " + added.process().member());
        join(added);
        Eventually.holds(() ->
                assertTrue(
                        cluster.client.placement().status().groups().stream()
                                .anyMatch(group -> group.replicas().contains(added.id)),
                        "no replica has moved to the new node"));
        cluster.members().forEach(member -> member.disk.free());
        load.awaitService();
        load.excuseCallsUnderWay();
        drain(added);
        cluster.change("member remove " + added.id + " --wait");
        retire(added);
    }

    private void join(OperatedMember added) {
        cluster.startJoining(added, cluster.site);
        added.process().awaitReady();
        Eventually.holds(() -> {
            JsonNode list = cluster.query("member list");
            assertEquals("settled", list.get("phase").asString(), list::toString);
        });
        cluster.addMember(added);
    }

    private void retire(OperatedMember removed) {
        if (removed.condition != MemberCondition.DOWN) removed.stop();
        cluster.discard(removed);
        assertRefused("member add " + removed.process().member(), "UNFIT_CHANGE", removed.id);
    }

    void move() {
        OperatedMember moved = drawVictim();
        stopSafely(moved);
        moved.move();
        cluster.updateBalancer();
        moved.start();
        moved.process().awaitReady();
        String address = moved.process().peerAddress();
        Eventually.holds(() -> {
            JsonNode list = cluster.query("member list");
            assertTrue(list.findValuesAsString("peer_address").contains(address), list::toString);
        });
    }

    void rollingRestart() {
        for (OperatedMember member : cluster.members()) restart(member);
    }

    private void restart(OperatedMember member) {
        stopSafely(member);
        member.start();
        member.process().awaitReady();
    }

    private void stopSafely(OperatedMember member) {
        cluster.query("member can-stop --wait " + member.id);
        member.stop();
    }

    /** The backup is saved under load. The clients then go on with the new cluster. */
    void backUpAndRestore() {
        load.onScratchKeys(
                _ -> false,
                () -> {
                    Path backup = saveBackup();
                    load.paused(() -> restore(backup));
                });
        for (KeyspaceKind kind : KeyspaceKind.operated()) configure(cluster, kind);
    }

    /** Backups are in turn a directory, a file from a destination of backups, and a file. */
    private Path saveBackup() {
        Path backup = cluster.directory.resolve("backup-" + ++backups);
        Path destination = cluster.directory.resolve("backups");
        String snapshot = "snapshot save --up-to-date ";
        String save =
                switch (backups % 3) {
                    case 1 -> snapshot + "--directory " + backup;
                    case 2 -> "backup save --keep 1 " + destination;
                    default -> snapshot + backup;
                };
        ProgramResult saved = cluster.kvctl(save + " --timeout 3m").expect(0);
        assertTrue(saved.took().toMinutes() < 3, "the backup waited for a member that is away");
        if (!save.startsWith("backup")) return backup;
        // The histories of earlier releases have no ids, so fetch cannot follow their restores.
        String name =
                OperatedMember.isThisBuild() ? "" : " --name " + saved.text().split("[ ,]", -1)[1];
        cluster.kvctl("backup fetch " + destination + " " + backup + name).expect(0);
        return backup;
    }

    private void restore(Path backup) {
        List<String> ids = cluster.ids();
        cluster.members().forEach(cluster::discard);
        cluster.bootstrap(ids, "--restore-from=" + backup);
    }

    /**
     * The tenant saves its own keyspace, with no other right. The operator restores it as a copy.
     */
    void restoreKeyspace() {
        String name = ClusterUsers.TENANT;
        Path file = cluster.directory.resolve("tenant-" + ++backups + ".qs");
        Path certificate = TestCertificates.get().issueToUser(name);
        cluster.change("put kept " + backups + " --keyspace " + name);
        cluster.kvctl("keyspace save " + name + " " + file + " --tls-dir " + certificate).expect(0);
        assertRefused("keyspace restore " + file, "KEYSPACE_EXISTS", name);
        cluster.kvctl("keyspace restore " + file + " --as copy --copies 3").expect(0);
        Bytes key = Bytes.utf8("kept");
        assertEquals(
                cluster.client.keyspace(name).get(key).kv(),
                cluster.client.keyspace("copy").get(key).kv());
        cluster.change("keyspace delete copy");
    }

    void recreateKeyspace() {
        KeyspaceKind kind = draw(KeyspaceKind.operated());
        String name = kind.keyspace();
        System.out.println("  the keyspace is " + name);
        assertRefused("keyspace create " + name + " " + kind.options, "KEYSPACE_EXISTS", name);
        load.whileRecreated(
                kind,
                () -> {
                    cluster.change("keyspace delete " + name);
                    assertRefused("put key value --keyspace " + name, "KEYSPACE_NOT_FOUND", name);
                    create(cluster, kind);
                });
    }

    /** Each ring gets a fourth copy and other quorums. It goes back to three, on other members. */
    void alterRings() {
        List<KeyspaceKind> rings = KeyspaceKind.operatedRings();
        assertRefused("keyspace alter siblings --copies 3 --w 4", "INVALID", "w must be 1 to 3");
        alterAll(rings, _ -> "--copies 4 --r 2 --w 3");
        load.audit();
        alterAll(
                rings,
                ring -> "--r 2 --w 2 --replicas " + String.join(",", replicas(ring).subList(1, 4)));
        cluster.change("keyspace rebalance --apply");
        for (KeyspaceKind ring : rings) cluster.query("keyspace repair " + ring.keyspace());
        createOnGivenMembers();
    }

    private void createOnGivenMembers() {
        List<String> chosen = cluster.ids().stream().sorted().skip(2).toList();
        create(cluster, "chosen", "--replication quorum --replicas " + String.join(",", chosen));
        cluster.change("put key value --keyspace chosen --w " + chosen.size());
        Ring ring = cluster.client.keyspaces().describe("chosen").keyspace().ring().orElseThrow();
        assertEquals(chosen, ring.replicas().stream().sorted().toList());
        cluster.change("keyspace delete chosen");
    }

    private void alterAll(List<KeyspaceKind> rings, Function<KeyspaceKind, String> options) {
        List<String> commands =
                rings.stream()
                        .map(ring ->
                                "keyspace alter " + ring.keyspace() + " " + options.apply(ring))
                        .toList();
        commands.forEach(cluster::change);
        commands.forEach(command -> cluster.change(command + " --wait"));
    }

    /** A bad deployment changes one key and adds another, in each keyspace with one history. */
    void rewind() {
        String prefix = "deployment" + ++deployments + "/";
        for (KeyspaceKind kind : KeyspaceKind.operated()) {
            String where = " --keyspace " + kind.keyspace();
            String rewind = "rewind --prefix " + prefix + where + " --to-revision ";
            if (kind.isRing() || kind == KeyspaceKind.PARTITIONED) {
                cluster.kvctl(rewind + 1).expect(1);
                continue;
            }
            cluster.change("put " + prefix + "old good" + where);
            long good =
                    cluster.query("get " + prefix + "old" + where).at("/header/revision").asLong();
            for (String key : List.of("old", "new"))
                cluster.change("put " + prefix + key + " bad" + where);
            cluster.change(rewind + good);
            var left =
                    cluster.client
                            .keyspace(kind.keyspace())
                            .range(RangeQuery.prefix(Bytes.utf8(prefix)));
            assertEquals(
                    List.of(Bytes.utf8("good")),
                    left.kvs().stream().map(KeyValue::value).toList(),
                    kind::keyspace);
        }
    }

    void switchOver() {
        new SiteOperator(cluster, load).switchOver();
    }

    void promote() {
        new SiteOperator(cluster, load).promote();
    }

    void changeRights() {
        cluster.users.changeRights();
    }

    void meetUnauthenticatedCallers() {
        try (var callers = new UnauthenticatedCallers(cluster.network.address())) {
            callers.fillBudget();
            Eventually.holds(callers::assertUserIsServed);
            load.awaitService();
        }
    }

    void rotateCa() {
        new CaRotation(cluster).run();
    }

    void kill() {
        OperatedMember victim = drawVictim();
        victim.kill();
        load.excuseCallsUnderWay();
        checkDuringFault(victim, MemberCondition.DOWN);
        assertRefusalsWithout(victim);
        saveBackup();
        victim.start();
        victim.process().awaitReady();
        victim.condition = MemberCondition.SOUND;
    }

    /**
     * The machine of the placed group's leader freezes, and then reboots. Meanwhile a member
     * without a replica serves that group's clients.
     */
    void loseHost() {
        OperatedMember victim = cluster.member(leader(KeyspaceKind.PLACED));
        try (var client = new ForwardedClient(cluster.member(drawOtherThan(placedReplicas())))) {
            client.assertLockQueueOutlasts(() -> {
                victim.process().pause();
                client.awaitRead();
                victim.kill();
                load.excuseCallsUnderWay();
                victim.start();
                victim.process().awaitReady();
            });
        }
    }

    private List<String> placedReplicas() {
        return cluster.placedGroups(KeyspaceKind.PLACED).getFirst().replicas();
    }

    private String drawOtherThan(List<String> ids) {
        return draw(othersThan(ids));
    }

    /** The member comes back on an empty disk, as under systemd, and is then replaced. */
    void loseDisk() {
        OperatedMember victim = drawVictim();
        victim.kill();
        load.excuseCallsUnderWay();
        victim.disk.wipe();
        victim.start();
        checkDuringFault(victim, MemberCondition.REFUSED);
        assertRefusalsWithout(victim);
        String address = victim.process().clientAddress();
        Eventually.refused(
                "data directory",
                () -> BalancedCluster.kvctlAt(address, "put key value --timeout 2s"));
        saveBackup();
        if (OperatedMember.isThisBuild()) replaceWithTypo(victim);
        else replace(victim);
    }

    /** A keyspace loses its only copy with a member. It is lost until it begins again, empty. */
    void loseGroup() {
        cluster.change("placement pause");
        create(cluster, "single", "--group new --copies 1");
        cluster.change("put key old --keyspace single");
        long revision = cluster.query("get key --keyspace single").at("/header/revision").asLong();
        OperatedMember victim =
                cluster.member(cluster.placedGroups("single").getFirst().replicas().getFirst());
        victim.kill();
        victim.condition = MemberCondition.DOWN;
        load.excuseCallsUnderWay();
        cluster.change("placement resume");
        replace(victim, "--force");
        Eventually.holds(() -> assertRefused("get key --keyspace single", "KEYSPACE_LOST", ""));
        load.awaitService();
        cluster.change("keyspace recover single --accept-data-loss");
        Eventually.holds(() -> cluster.query("range --prefix= --keyspace single"));
        var read = cluster.client.keyspace("single").get(Bytes.utf8("key"));
        assertTrue(read.kv().isEmpty() && read.header().revision() > revision, read::toString);
        cluster.change("keyspace delete single");
    }

    /**
     * A bit flips in each store of a member while it is down. It repairs them all by itself. The
     * alert about its disk lasts for an hour, so a restart ends it for the later steps.
     */
    void flipBits() {
        OperatedMember victim = drawVictim();
        stopSafely(victim);
        List<Path> damaged = victim.disk.flipBits();
        victim.start();
        Eventually.holds(
                () -> assertEquals(List.of(), damaged.stream().filter(Files::exists).toList()));
        assertTrue(victim.process().log().contains("is damaged"));
        victim.process().awaitReady();
        if (KeyspaceKind.operatedRings().stream()
                .anyMatch(ring -> replicas(ring).contains(victim.id)))
            checks.onlyAlert("QuorumDataLost", victim);
        restart(victim);
    }

    void fillDisk() {
        OperatedMember victim = drawVictim();
        victim.disk.fill();
        checkDuringFault(victim, MemberCondition.FULL);
        victim.disk.free();
        victim.condition = MemberCondition.SOUND;
    }

    void hangDisk() {
        OperatedMember victim = drawVictim();
        victim.disk.hang(victim.process().pid());
        checkDuringFault(victim, MemberCondition.HUNG);
        Eventually.holds(() -> assertTrue(victim.process().log().contains("the disk hangs")));
        victim.disk.resume();
        victim.condition = MemberCondition.SOUND;
    }

    /** The manual promises that every keyspace serves without any one member. */
    private void checkDuringFault(OperatedMember victim, MemberCondition condition) {
        victim.condition = condition;
        checks.all();
        assertNoOtherCanStop(victim);
    }

    /** An election under the small write quorum needs all voters but one. */
    private void assertNoOtherCanStop(OperatedMember victim) {
        String other = drawOtherThan(List.of(victim.id));
        Eventually.holds(() -> {
            ProgramResult ended = cluster.kvctl("member can-stop " + other).expect(1);
            assertTrue(
                    ended.text()
                            .lines()
                            .anyMatch(row ->
                                    row.contains(KeyspaceKind.PAXOS.keyspace())
                                            && row.contains(victim.id)),
                    ended::toString);
        });
    }

    private List<String> othersThan(List<String> ids) {
        return cluster.ids().stream().filter(id -> !ids.contains(id)).toList();
    }

    /** What needs a member that does no work is refused, for that reason. */
    private void assertRefusalsWithout(OperatedMember victim) {
        List<String> others = othersThan(List.of(victim.id));
        String allButOne = String.join(" ", others.subList(1, others.size()));
        assertRefused("member remove " + allButOne, "WOULD_LOSE_QUORUM", "");
        for (KeyspaceKind ring : KeyspaceKind.operatedRings()) {
            if (!replicas(ring).contains(victim.id)) continue;
            String write =
                    switch (ring) {
                        case COUNTER -> "incr key";
                        case SET -> "sadd key value";
                        default -> "put key value";
                    };
            String put = write + " --w 3 --timeout 2s --keyspace " + ring.keyspace();
            Eventually.holds(() -> assertRefused(put, "TOO_FEW_REPLICAS", ""));
        }
    }

    /**
     * The leader or a replica of a drawn keyspace. One client of the load is then connected to it.
     */
    private OperatedMember drawVictim() {
        KeyspaceKind kind = draw(KeyspaceKind.operated());
        int place = random.nextInt(ConsistencyModel.COPIES);
        OperatedMember victim =
                cluster.member(kind.isRing() ? replicas(kind).get(place) : leader(kind));
        System.out.println("  the member is " + victim.id + ", of " + kind.keyspace());
        load.reconnectOne(() -> cluster.network.prefer(victim.process().clientAddress()));
        return victim;
    }

    private List<String> replicas(KeyspaceKind ring) {
        return cluster.ring(ring).replicas().stream().sorted().toList();
    }

    private String leader(KeyspaceKind kind) {
        return Eventually.get(() -> {
            String leader =
                    kind.isPlaced()
                            ? cluster.placedGroups(kind).getFirst().leader()
                            : cluster.group(kind).leader();
            assertTrue(cluster.ids().contains(leader), () -> kind + " is led by '" + leader + "'");
            return leader;
        });
    }

    private <T> T draw(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void assertRefused(String command, String reason, String words) {
        ProgramResult ended = cluster.kvctl(command + " -o json");
        String facts = "kvctl " + command + ": " + ended;
        assertNotEquals(0, ended.exitCode(), facts);
        JsonNode error = BalancedCluster.json(ended.err()).get("error");
        assertEquals(reason, error.get("reason").asString(), facts);
        assertEquals("NOT_DONE", error.get("outcome").asString(), facts);
        assertTrue(error.get("facts").asString().contains(words), facts);
    }
}
