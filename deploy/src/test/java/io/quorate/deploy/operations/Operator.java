package io.quorate.deploy.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.GroupStatus;
import io.quorate.deploy.Finished;

import tools.jackson.databind.JsonNode;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Follows docs/operating.md, and makes faults. Each method leaves a cluster without a fault. It
 * waits only for what the manual tells an operator to wait for. For one thread.
 */
final class Operator {

    private static final int OUTCOME_UNKNOWN = 4;

    private final Cluster cluster;
    private final Load load;
    private final Checks checks;
    private final Random random;
    private int backups;

    Operator(Cluster cluster, Load load, Checks checks, Random random) {
        this.cluster = cluster;
        this.load = load;
        this.checks = checks;
        this.random = random;
    }

    /** Starts the first members, and creates a keyspace of each kind. */
    static void setUp(Cluster cluster) {
        cluster.bootstrap(Stream.generate(cluster::newId).limit(Cluster.SIZE).toList());
        for (Kind kind : Kind.values()) create(cluster, kind);
    }

    /** A new cluster refuses groups until its version has risen. */
    private static void create(Cluster cluster, Kind kind) {
        String create = "keyspace create " + kind.keyspace() + " " + kind.options;
        Eventually.holds(
                () -> {
                    Finished ended = cluster.kvctl(create + " -o json");
                    if (!ended.err().contains("KEYSPACE_EXISTS")) ended.expect(0);
                });
        configure(cluster, kind);
    }

    private static void configure(Cluster cluster, Kind kind) {
        if (kind.writeQuorum == 0) return;
        int group = cluster.client.groups().of(kind.keyspace());
        Eventually.holds(
                () -> cluster.query("member write-quorum " + kind.writeQuorum + " " + group));
    }

    void add() {
        Member added = cluster.provision(cluster.newId());
        change("member add " + added.process().member());
        join(added);
    }

    void remove() {
        Member removed = drawVictim();
        change("member remove " + removed.id + " --wait");
        retire(removed);
    }

    void replace() {
        replace(drawVictim());
    }

    private void replace(Member old) {
        Member added = cluster.provision(cluster.newId());
        change("member replace " + old.id + " " + added.process().member());
        join(added);
        retire(old);
    }

    private void join(Member added) {
        added.belongTo("--join=" + cluster.network.address() + "," + cluster.endpoints());
        added.start();
        added.process().awaitReady();
        Eventually.holds(
                () -> {
                    JsonNode list = cluster.query("member list");
                    assertEquals("settled", list.get("phase").asString(), list::toString);
                });
        cluster.enlist(added);
    }

    private void retire(Member removed) {
        removed.stop();
        cluster.discard(removed);
        assertRefused("member add " + removed.process().member(), "UNFIT_CHANGE", removed.id);
    }

    void move() {
        Member moved = drawVictim();
        stopSafely(moved);
        moved.move();
        cluster.updateBalancer();
        moved.start();
        moved.process().awaitReady();
        String address = moved.process().peerAddress();
        Eventually.holds(
                () -> {
                    JsonNode list = cluster.query("member list");
                    assertTrue(
                            list.findValuesAsString("peer_address").contains(address),
                            list::toString);
                });
    }

    void rollingRestart() {
        for (Member member : cluster.members()) {
            stopSafely(member);
            member.start();
            member.process().awaitReady();
        }
    }

    private void stopSafely(Member member) {
        cluster.query("member can-stop --wait " + member.id);
        member.stop();
    }

    /** The backup is saved under load. The clients then go on with the new cluster. */
    void backUpAndRestore() {
        load.onScratchKeys(
                () -> {
                    Path backup = saveBackup();
                    load.paused(() -> restore(backup));
                });
        for (Kind kind : Kind.values()) configure(cluster, kind);
    }

    private Path saveBackup() {
        Path backup = cluster.directory.resolve("backup-" + ++backups + ".qs");
        Finished saved =
                cluster.kvctl("snapshot save --up-to-date --timeout 3m " + backup).expect(0);
        assertTrue(saved.took().toMinutes() < 3, "the backup waited for a member that is away");
        return backup;
    }

    private void restore(Path backup) {
        List<String> ids = cluster.ids();
        cluster.members().forEach(cluster::discard);
        cluster.bootstrap(ids, "--restore-from=" + backup);
    }

    void recreateKeyspace() {
        Kind kind = draw(List.of(Kind.values()));
        String name = kind.keyspace();
        System.out.println("  the keyspace is " + name);
        assertRefused("keyspace create " + name + " " + kind.options, "KEYSPACE_EXISTS", name);
        load.whileRecreated(
                kind,
                () -> {
                    change("keyspace delete " + name);
                    assertRefused("put key value --keyspace " + name, "KEYSPACE_NOT_FOUND", name);
                    create(cluster, kind);
                });
    }

    void kill() {
        Member victim = drawVictim();
        victim.kill();
        load.excuseCallsUnderWay();
        endure(victim, Condition.DOWN);
        assertRefusalsWithout(victim);
        saveBackup();
        victim.start();
        victim.process().awaitReady();
        victim.condition = Condition.SOUND;
    }

    /** The member comes back on an empty disk, as under systemd, and is then replaced. */
    void loseDisk() {
        Member victim = drawVictim();
        victim.kill();
        load.excuseCallsUnderWay();
        victim.disk.wipe();
        victim.start();
        endure(victim, Condition.REFUSED);
        assertRefusalsWithout(victim);
        Finished refused =
                Cluster.kvctlAt(victim.process().clientAddress(), "put key value --timeout 2s");
        assertTrue(refused.err().contains("data directory"), refused::toString);
        saveBackup();
        replace(victim);
    }

    void fillDisk() {
        Member victim = drawVictim();
        victim.disk.fill();
        endure(victim, Condition.FULL);
        victim.disk.free();
        victim.condition = Condition.SOUND;
    }

    void hangDisk() {
        Member victim = drawVictim();
        victim.disk.hang(victim.process().pid());
        endure(victim, Condition.HUNG);
        victim.disk.resume();
        victim.condition = Condition.SOUND;
    }

    /** The manual promises that every keyspace serves without any one member. */
    private void endure(Member victim, Condition condition) {
        victim.condition = condition;
        checks.all();
        assertNoOtherCanStop(victim);
    }

    /** An election under the small write quorum needs all voters but one. */
    private void assertNoOtherCanStop(Member victim) {
        String other = draw(othersThan(victim));
        Eventually.holds(
                () -> {
                    Finished ended = cluster.kvctl("member can-stop " + other).expect(1);
                    assertTrue(
                            ended.text()
                                    .lines()
                                    .anyMatch(
                                            row ->
                                                    row.contains(Kind.PAXOS.keyspace())
                                                            && row.contains(victim.id)),
                            ended::toString);
                });
    }

    private List<String> othersThan(Member victim) {
        return cluster.ids().stream().filter(id -> !id.equals(victim.id)).toList();
    }

    /** What needs a member that does no work is refused, for that reason. */
    private void assertRefusalsWithout(Member victim) {
        List<String> others = othersThan(victim);
        String allButOne = String.join(" ", others.subList(1, others.size()));
        assertRefused("member remove " + allButOne, "WOULD_LOSE_QUORUM", "");
        for (Kind ring : Arrays.stream(Kind.values()).filter(Kind::isRing).toList()) {
            if (!replicas(ring).contains(victim.id)) continue;
            String put = "put key value --w 3 --timeout 2s --keyspace " + ring.keyspace();
            Eventually.holds(() -> assertRefused(put, "TOO_FEW_REPLICAS", ""));
        }
    }

    /**
     * The leader or a replica of a drawn keyspace. One client of the load is then connected to it.
     */
    private Member drawVictim() {
        Kind kind = draw(List.of(Kind.values()));
        int place = random.nextInt(Model.COPIES);
        Member victim = cluster.member(kind.isRing() ? replicas(kind).get(place) : leader(kind));
        System.out.println("  the member is " + victim.id + ", of " + kind.keyspace());
        load.reconnectOne(() -> cluster.network.prefer(victim.process().clientAddress()));
        return victim;
    }

    private List<String> replicas(Kind ring) {
        return cluster.ring(ring).replicas().stream().sorted().toList();
    }

    private String leader(Kind kind) {
        return Eventually.get(
                () -> {
                    GroupStatus group = cluster.group(kind);
                    assertTrue(cluster.ids().contains(group.leader()), group::toString);
                    return group.leader();
                });
    }

    private <T> T draw(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** An election may leave the outcome unknown. The second attempt may then find it done. */
    private void change(String command) {
        Finished ended = cluster.kvctl(command);
        if (ended.exitCode() != OUTCOME_UNKNOWN) ended.expect(0);
        while (ended.exitCode() == OUTCOME_UNKNOWN) ended = cluster.kvctl(command);
    }

    private void assertRefused(String command, String reason, String words) {
        Finished ended = cluster.kvctl(command + " -o json");
        String facts = "kvctl " + command + ": " + ended;
        assertNotEquals(0, ended.exitCode(), facts);
        JsonNode error = Cluster.json(ended.err()).get("error");
        assertEquals(reason, error.get("reason").asString(), facts);
        assertEquals("NOT_DONE", error.get("outcome").asString(), facts);
        assertTrue(error.get("facts").asString().contains(words), facts);
    }
}
