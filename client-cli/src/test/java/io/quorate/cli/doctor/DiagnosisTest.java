package io.quorate.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.quorate.cli.doctor.Finding.Kind;
import io.quorate.v1.DirectoryContent;
import io.quorate.v1.DirectoryReport;
import io.quorate.v1.Liveness;
import io.quorate.v1.Role;
import io.quorate.v1.Standing;
import io.quorate.v1.StartObstacle;
import io.quorate.v1.StartObstacleKind;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** The findings in a cluster whose group 1 has its majority. */
class DiagnosisTest {

    private final ClusterFacts three = new ClusterFacts("n1 n2 n3");

    @Test
    void aHealthyClusterHasNoFinding() {
        assertEquals(
                List.of(),
                three.group("orders")
                        .placed("logs", "n1", "n2", "n3")
                        .ring("carts", "n1", "n2", "n3")
                        .kinds());
    }

    private static DirectoryReport.Builder damaged(String id, String file) {
        return DirectoryReport.newBuilder()
                .setConfiguredNodeId(id)
                .addObstacles(
                        StartObstacle.newBuilder()
                                .setKind(StartObstacleKind.START_OBSTACLE_KIND_DAMAGED_FILE)
                                .setFile(file));
    }

    @Test
    void aDamagedPeersFileDoesNotCostTheOnlyCopyOfAGroup() {
        three.placed("logs", "n3").stop("n3").inspected(damaged("n3", "peers"));
        assertEquals("manual [n3]", three.firstStep());
    }

    @Test
    void aLossThatRestsOnAReportNamesItsTime() {
        three.placed("logs", "n3").stop("n3").inspected(damaged("n3", "ties"));
        assertTrue(firstSummary().startsWith("The report on n3 is of 1970-01-01T"), firstSummary());
    }

    @Test
    void theCommandThatDeclaresAMemberGoneKeepsTheReports() {
        three.stop("n2", "n3").inspected(damaged("n3", "ties"));
        Step declare = Diagnosis.of(three.facts()).findings().getFirst().steps().getLast();
        assertTrue(declare.toString().contains("--inspected, n3.report"), declare::toString);
    }

    @Test
    void theBackupOfAnAncestorCountsOnlyUpToTheRestore() {
        long ancestor = ClusterFacts.HISTORY + 1;
        three.backup("ancestor.qs", ancestor);
        Supplier<Optional<String>> chosen =
                () -> Restores.choose(new ClusterView(three.facts())).map(its -> its.name());
        for (long restored : List.of(39L, 40L)) {
            for (String id : List.of("n1", "n2", "n3"))
                three.of(id)
                        .clearHistories()
                        .addAllHistories(List.of(ancestor, ClusterFacts.HISTORY))
                        .putRestoredRevisions(ancestor, restored);
            assertEquals(restored == 40, chosen.get().isPresent());
        }
        three.backup("own.qs", ClusterFacts.HISTORY).backup("later-ancestor.qs", ancestor);
        assertEquals(Optional.of("own.qs"), chosen.get());
    }

    @Test
    void anEmptyRingIsNamedWhileTheLastBackupIsFromBeforeARecovery() {
        three.ring("carts", "n1", "n2", "n3").backup("b.qs", ClusterFacts.HISTORY);
        for (String id : List.of("n1", "n2", "n3")) {
            three.of(id).addHistories(ClusterFacts.HISTORY + 1).getRingsBuilder(0).setKeys(0);
            three.replica(id, 1).setEpoch(1);
        }
        assertEquals(List.of(Kind.EMPTIED_KEYSPACE), three.kinds());
        three.of("n1").getRingsBuilder(0).setKeys(1);
        assertEquals(List.of(), three.kinds());
    }

    @Test
    void aKeyspaceThatOnlyTheLastBackupHasIsNamed() {
        three.group("orders").backup("b.qs", ClusterFacts.HISTORY);
        assertEquals(List.of(), three.kinds());
        three.location(2).setDeleting(true);
        assertEquals(List.of(Kind.MISSING_KEYSPACE), three.kinds());
        three.group("unrelated");
        assertEquals(List.of(Kind.MISSING_KEYSPACE), three.kinds());
    }

    @Test
    void aNewReplicaDoesNotKeepADamagedGroupFromBeginningAgain() {
        three.group("orders").damage("n1", 2).damage("n2", 2);
        three.replica("n3", 2)
                .setLastIndex(0)
                .getGroupBuilder()
                .setRole(Role.OUTSIDER)
                .setAppliedIndex(0);
        assertEquals("keyspace recover orders --accept-data-loss | orders=all", three.firstStep());
    }

    @Test
    void aMissingDirectoryCountsAsAnEmptyOne() {
        three.stop("n3")
                .inspected(
                        DirectoryReport.newBuilder()
                                .setConfiguredNodeId("n3")
                                .setContent(DirectoryContent.DIRECTORY_CONTENT_MISSING));
        assertTrue(three.firstStep().contains("member replace n3"), three.firstStep());
    }

    @Test
    void aLostMinorityIsReplacedWithoutLossInItsZoneAndSite() {
        var cluster =
                new ClusterFacts("n1 n2 n3 w1")
                        .ring("carts", "n1", "n2", "n3")
                        .listing("n2", its -> its.setZone("b"))
                        .stop("n2");
        assertEquals(List.of("start n2", "doctor --gone n2"), cluster.steps());
        assertEquals("member replace n2 n4=n2:7201; join n4 --zone b", cluster.firstStep("n2"));
        assertEquals(
                "member replace w1 w2=w1:7201; join w2 --site west",
                new ClusterFacts("n1 w1").stop("w1").firstStep("w1"));
    }

    @Test
    void aWipedMemberNeedsNoGoneAndANewNameWasNeverUsed() {
        three.stop("n2").of("n1").addWipedMembers("n2").getStatusBuilder().addRemovedIds("n7");
        assertEquals("stop n2; member replace n2 n8=n2:7201; join n8", three.firstStep());
    }

    @Test
    void aNewDiskUnderAnOldNameIsWipedBeforeAnyMemberRefusesIt() {
        three.of("n3")
                .setUnconfirmed(true)
                .getStatusBuilder()
                .getMembersBuilder(2)
                .setIncarnation(2);
        assertEquals("stop n3; member replace n3 n4=n3:7201; join n4", three.firstStep());
    }

    @Test
    void aReplacementIsForcedOnlyWithTheLossesThatItAnnounces() {
        var cluster =
                new ClusterFacts("n1 n2 n3 n4 n5")
                        .placed("single", "n1")
                        .ring("carts", "n1", "n2", "n3")
                        .ring("views", "n1", "n4", "n5")
                        .stop("n1", "n2");
        assertEquals(
                "member replace n1 n6=n1:7201 --force; join n6 | carts=unreplicated single=all",
                cluster.firstStep("n1", "n2"));
    }

    @Test
    void aMemberThatWasAddedAndHasNeverRunJoinsOrIsReplaced() {
        var cluster =
                new ClusterFacts("n1 n2 n3 n4")
                        .stop("n4")
                        .listing(
                                "n4",
                                its ->
                                        its.setIncarnation(0)
                                                .setStanding(Standing.STANDING_LEARNER));
        assertEquals("join n4", cluster.firstStep());
        assertEquals("member replace n4 n5=n4:7201; join n5", cluster.firstStep("n4"));
    }

    @Test
    void aMemberThatOthersReachIsNeitherStartedNorReplaced() {
        three.stop("n3")
                .listing("n3", its -> its.setConnected(true).setLiveness(Liveness.LIVENESS_ALIVE));
        assertEquals(List.of("manual [n3]"), three.steps());
    }

    @Test
    void anInspectedMemberIsReplacedOnlyIfItsDataIsDamaged() {
        Function<StartObstacleKind, String> advice =
                kind -> {
                    var cluster = new ClusterFacts("n1 n2 n3").stop("n3");
                    return cluster.inspected(
                                    cluster.report("n3")
                                            .setWouldStart(false)
                                            .addObstacles(StartObstacle.newBuilder().setKind(kind)))
                            .firstStep();
                };
        assertEquals(
                "member replace n3 n4=n3:7201; join n4",
                advice.apply(StartObstacleKind.START_OBSTACLE_KIND_DAMAGED_FILE));
        assertEquals(
                "manual [n3]; start n3",
                advice.apply(StartObstacleKind.START_OBSTACLE_KIND_NO_ACCESS));
    }

    @Test
    void aRingWaitsForARemovedDiskUntilThatIsGone() {
        var cluster = new ClusterFacts("n1 n2 n3 n4").ring("carts", "n4").stop("n4").remove("n4");
        cluster.location(2).clearReplicas().addReplicas("n1").getRingBuilder().addLeaving("n4");
        cluster.of("n1").addRingsBuilder().setGroup(2);
        assertEquals("start n4", cluster.firstStep());
        assertEquals(
                "keyspace recover carts --accept-data-loss | carts=all", cluster.firstStep("n4"));
    }

    @Test
    void aFencedReplicaIsExportedAndStoppedBeforeItsRingGivesItUp() {
        var cluster = new ClusterFacts("n1 n2").ring("carts", "n2").remove("n2");
        cluster.location(2)
                .clearReplicas()
                .addReplicas("n1")
                .getRingBuilder()
                .setW(2)
                .addLeaving("n2");
        cluster.of("n1").addRingsBuilder().setGroup(2);
        cluster.of("n2").setRemoved(true).setFence("is fenced");
        String recover = "stop n2; wait; keyspace recover carts --accept-data-loss";
        String file = " carts-19700101T000000.jsonl --keyspace carts";
        assertEquals(
                ("stop clients [carts]; export%s; %s; must finish; import%s --w 1"
                                + " | carts=unreplicated")
                        .formatted(file, recover, file),
                cluster.firstStep());
        assertEquals(recover + " | carts=all", cluster.damage("n2", 1).firstStep());
    }

    @Test
    void oneStepAddsAllMembersThatAreMissing() {
        three.ring("carts", "n1", "n2", "n3").stop("n2", "n3").remove("n2").remove("n3");
        three.replica("n1", 1).getGroupBuilder().setRole(Role.LEADER).setLeader("n1");
        assertEquals(
                "member add n4=NEW_HOST:7201 n5=NEW_HOST:7201; join n4; join n5",
                three.firstStep("n2", "n3"));
    }

    @Test
    void aRemovedNodeThatARingNeedsIsExportedAlthoughItDoesNotKnowOfItsRemoval() {
        var cluster = new ClusterFacts("n1 n2").ring("carts", "n2").remove("n2");
        cluster.location(2).clearReplicas().addReplicas("n1").getRingBuilder().addLeaving("n2");
        cluster.of("n1").addRingsBuilder().setGroup(2);
        cluster.replica("n1", 1).setEpoch(1);
        assertTrue(cluster.firstStep().startsWith("stop clients [carts]; export"));
    }

    @Test
    void aMemberWhoseFirstStoreDoesNotOpenNeedsItsNetwork() {
        DirectoryReport.Builder report = three.stop("n3").report("n3");
        report.getGroupsBuilder(0).setStoreDamage("bad checksum");
        assertEquals("manual [n3, n1, n2]; start n3", three.inspected(report).firstStep());
    }

    @Test
    void aRingWhoseReplicasHaveAllLostDataKeepsWhatIsLeft() {
        three.ring("carts", "n1").of("n1").getRingsBuilder(0).setServing(false);
        assertEquals("wait", three.firstStep());
        three.of("n1").getRingsBuilder(0).setAwaitsRecovery(true);
        assertEquals(
                "keyspace recover carts --accept-data-loss | carts=unreplicated",
                three.firstStep());
    }

    @Test
    void damageIsRepairedWhileOneReplicaIsIntact() {
        three.group("orders").damage("n2", 2).damage("n3", 2);
        assertEquals(List.of("wait"), three.steps());
        assertEquals(
                List.of("keyspace recover orders --accept-data-loss | orders=all"),
                three.damage("n1", 2).steps());
    }

    @Test
    void aLostGroupIsRestoredRatherThanEmptied() {
        three.placed("logs", "n1")
                .backup("b.qs", ClusterFacts.HISTORY)
                .location(2)
                .clearReplicas()
                .setLost(true);
        assertEquals(
                List.of(
                        "backup fetch /backups logs-19700101T000000.qs --name b.qs;"
                                + " keyspace delete logs --if-group 2; must finish;"
                                + " keyspace restore logs-19700101T000000.qs --from logs --copies 1"
                                + " | logs=unreplicated",
                        "keyspace recover logs --accept-data-loss | logs=all"),
                three.steps());
    }

    @Test
    void aDamagedGroupTakesNoWritesBetweenItsRecoveryAndItsRestore() {
        three.placed("logs", "n1").backup("b.qs", ClusterFacts.HISTORY).damage("n1", 2);
        three.replica("n2", 1).addTransactionPartners(2);
        assertEquals(
                "backup fetch /backups logs-19700101T000000.qs --name b.qs; stop clients [logs];"
                        + " keyspace recover logs --accept-data-loss;"
                        + " must finish; keyspace delete logs --if-group 2;"
                        + " keyspace restore logs-19700101T000000.qs --from logs --copies 1"
                        + " | logs=unreplicated | torn [config, default, logs]",
                three.firstStep());
    }

    @Test
    void aLostPartitionIsNotRestoredOverTheOthers() {
        three.placed("users", "n1")
                .backup("b.qs", ClusterFacts.HISTORY)
                .location(2)
                .clearReplicas()
                .setLost(true)
                .setPartition(true);
        assertEquals(
                List.of("keyspace recover users --accept-data-loss | users=all"), three.steps());
        assertTrue(firstSummary().contains("--keyspace NAME --partition N"), firstSummary());
    }

    private String firstSummary() {
        return Diagnosis.of(three.facts()).findings().getFirst().steps().getFirst().summary();
    }

    @Test
    void aLostGroupTakesTheKeysOfARemovedNodeThatHasReturned() {
        three.placed("logs", "n3").remove("n3").location(2).clearReplicas().setLost(true);
        three.of("n3").setRemoved(true).setFence("is fenced");
        String file = " logs-19700101T000000.jsonl --keyspace logs";
        assertEquals(
                ("stop clients [logs]; export%s --stale; keyspace recover logs"
                                + " --accept-data-loss; must finish; import%s --fallback-ttl 24h"
                                + " | logs=unreplicated")
                        .formatted(file, file),
                three.firstStep());
        assertFalse(three.kinds().contains(Kind.REMOVED_MEMBER));
        three.location(2).setPartition(true);
        assertTrue(three.firstStep().contains("--stale --partition 0;"), three.firstStep());
    }

    @Test
    void aDivisionEndsByAChoiceAndThenByCopiesOfThatState() {
        three.group("orders");
        List<String> ids = List.of("n1", "n2", "n3");
        ids.forEach(
                id -> three.replica(id, 2).setDivided(true).setDigest(ByteString.copyFromUtf8(id)));
        assertEquals(
                ids.stream()
                        .map(id -> "group transfer-leader 2 " + id + " | orders=unreplicated")
                        .toList(),
                three.steps());
        three.ahead("n1", 2, 1).ahead("n2", 2, 1);
        assertEquals("wait", three.firstStep());
        three.ahead("n3", 2, 1);
        ids.forEach(id -> three.replica(id, 2).setChosenMember("n2"));
        assertEquals("member replace n1 n4=NEW_HOST:7201; join n4", three.firstStep());
        three.replica("n1", 2).setDigest(ByteString.copyFromUtf8("n3"));
        assertEquals("wait", three.firstStep());
        three.replica("n1", 2).setDigest(ByteString.copyFromUtf8("n2"));
        assertEquals("wait", three.firstStep());
        ids.forEach(id -> three.replica(id, 2).clearChosenMember());
        assertEquals("wait", three.firstStep());
    }

    @Test
    void aDivisionWaitsForANewReplicaOnlyIfItNeedsNoSnapshot() {
        for (String id : List.of("n1", "n2"))
            three.replica(id, 1).setDivided(true).setDigest(ByteString.copyFromUtf8(id));
        three.replica("n1", 1).setFirstIndex(1);
        var added = three.replica("n3", 1).setLastTerm(0).setLastIndex(0).setBehind(true);
        added.getGroupBuilder().setAppliedIndex(0).setRevision(0);
        assertEquals("wait", three.firstStep());
        added.setLastTerm(1).setLastIndex(40).getGroupBuilder().setAppliedIndex(30);
        three.replica("n1", 1).setFirstIndex(31);
        assertEquals("wait", three.firstStep());
        three.replica("n1", 1).setFirstIndex(32);
        assertTrue(three.firstStep().startsWith("transfer-leader n1"), three.firstStep());
        added.setLastTerm(2);
        assertEquals("wait", three.firstStep());
    }

    @Test
    void aMoveOutOfADivisionWaitsUntilTheLeaderKnowsThatItsTargetHasSpace() {
        three.placed("orders", "n1", "n2");
        for (String id : List.of("n1", "n2"))
            three.replica(id, 2)
                    .setDivided(true)
                    .setDigest(ByteString.copyFromUtf8(id))
                    .setChosenMember("n1");
        var target = three.of("n1").getPlacementBuilder().addMembersBuilder().setId("n3");
        target.setUp(true).setDiskPercent(100);
        assertEquals("wait", three.firstStep());
        target.setDiskPercent(60);
        assertEquals("group move 2 n2 n3", three.firstStep());
    }

    @Test
    void aLostGroupWaitsUntilTheDivisionOfGroupOneHasEnded() {
        three.group("orders").ahead("n1", 1, 1);
        for (String id : List.of("n1", "n2", "n3"))
            three.damage(id, 2)
                    .replica(id, 1)
                    .setDivided(true)
                    .setDigest(ByteString.copyFromUtf8(id));
        assertEquals(List.of(Kind.DIVISION, Kind.LOST_GROUP), three.kinds());
        assertEquals("wait", three.firstStep());
    }

    @Test
    void aReplacementWaitsForTheRepairOfAReplicaThatTheMajorityNeeds() {
        three.group("orders").stop("n1").damage("n3", 2);
        assertEquals("wait", three.firstStep("n1"));
        three.replica("n3", 2).setCorrupt(false);
        assertTrue(three.firstStep("n1").startsWith("member replace n1"));
    }

    @Test
    void aTieBetweenTwoStatesEndsByAnotherMember() {
        var two = new ClusterFacts("n1 n2");
        for (String id : List.of("n1", "n2"))
            two.replica(id, 1)
                    .setDivided(true)
                    .setDigest(ByteString.copyFromUtf8(id))
                    .setChosenMember("n1");
        assertEquals("member add n3=NEW_HOST:7201; join n3", two.firstStep());
    }

    @Test
    void aRemovedNodeKeepsNoDivisionAlive() {
        var cluster = new ClusterFacts("n1 n2 n3 n4").remove("n4");
        cluster.of("n4").setRemoved(true);
        cluster.replica("n4", 1).setDivided(true);
        assertEquals(List.of(Kind.REMOVED_MEMBER), cluster.kinds());
    }

    @Test
    void aClusterThatARecoveryHasLeftSmallGrowsAgain() {
        three.stop("n3").remove("n3");
        assertEquals(List.of(), three.kinds());
        assertEquals("member add n4=NEW_HOST:7201; join n4", three.firstStep("n3"));
        List.of("n1", "n2").forEach(id -> three.replica(id, 1).setEpoch(1));
        assertEquals(List.of(Kind.TOO_FEW_MEMBERS), three.kinds());
    }

    @Test
    void aRemovedNodeIsAFaultUntilItKnowsOfItsRemoval() {
        var cluster = new ClusterFacts("n1 n2 n3 n4").remove("n4");
        assertEquals(List.of(Kind.STALE_MEMBER), cluster.kinds());
        assertEquals("stop n4", cluster.firstStep());
        cluster.of("n4").setRemoved(true);
        assertEquals(List.of(Kind.REMOVED_MEMBER), cluster.kinds());
    }

    @Test
    void aRemovedNodeKeepsRunningWhileAGroupNeedsItsVote() {
        assertEquals(
                List.of(), new ClusterFacts("n1 n2 n3 n4").group("orders").remove("n4").kinds());
    }

    @Test
    void theFaultsOfMachinesAreNamedWorstFirst() {
        three.of("n1").setDiskHangs(true).setCertificateSecondsLeft(-1).addUnopenedGroups(2);
        three.of("n2")
                .setDiskFull(true)
                .setCertificateSecondsLeft(3_600)
                .setRefusesCertificates(true);
        three.of("n3")
                .setCertificateSecondsLeft(90 * 86_400)
                .getStatusBuilder()
                .getMembersBuilder(0)
                .setConnected(false);
        three.listing(
                "n3", its -> its.getClockBuilder().setOffsetMicros(-900_000).setErrorMicros(1_000));
        three.listing(
                "n2",
                its -> its.getClockBuilder().setOffsetMicros(900_000).setErrorMicros(800_000));
        assertEquals(
                List.of(
                        Kind.DISK_HANGS,
                        Kind.DISK_FULL,
                        Kind.FILE_LIMIT,
                        Kind.NETWORK_CUT,
                        Kind.WRONG_CLOCK,
                        Kind.CERTIFICATE_EXPIRED,
                        Kind.CERTIFICATE_EXPIRES,
                        Kind.CERTIFICATE_REFUSED),
                three.kinds());
    }

    @Test
    void onlyOldMovesAndTransactionsAreStuck() {
        three.placed("logs", "n1", "n2", "n3");
        for (long ageMillis : List.of(1_000L, 3_600_000L)) {
            three.of("n1")
                    .getPlacementBuilder()
                    .addGroupsBuilder()
                    .setNumber(2)
                    .setKeyspace("logs")
                    .getMoveBuilder()
                    .setTo("n3")
                    .setAgeMs(ageMillis);
            three.of("n2").addTransactionsBuilder().addGroups(2).addWaitsFor(2).setAgeMs(ageMillis);
            assertEquals(
                    ageMillis == 1_000
                            ? List.of()
                            : List.of(Kind.STUCK_MOVE, Kind.STUCK_TRANSACTION),
                    three.kinds());
        }
        assertEquals(List.of("wait", "group move 2 --cancel"), three.steps());
    }

    @Test
    void aPausedPlannerIsResumedForARepair() {
        var cluster =
                new ClusterFacts("n1 n2 n3 n4")
                        .placed("logs", "n1", "n2", "n4")
                        .stop("n4")
                        .remove("n4");
        assertEquals("wait", cluster.firstStep());
        cluster.of("n1").getPlacementBuilder().setPaused(true);
        assertEquals("placement resume", cluster.firstStep());
    }

    @Test
    void whatWillHurtLaterIsNoFault() {
        three.ring("carts", "n1")
                .backup("foreign.qs", 5)
                .older("n3")
                .of("n2")
                .setNeverScrubs(true)
                .setKeepsAllHistory(true);
        List.of("n1", "n2", "n3").forEach(id -> three.listing(id, its -> its.setZone("a")));
        three.of("n1").getStatusBuilder().setRole(Role.LEADER);
        assertEquals(
                List.of(
                        Kind.OLDER_RELEASE,
                        Kind.NO_BACKUP,
                        Kind.SCRUBS_OFF,
                        Kind.SINGLE_COPY,
                        Kind.ONE_ZONE,
                        Kind.HISTORY_NOT_COMPACTED),
                three.kinds());
        assertTrue(Diagnosis.of(three.facts()).isHealthy());
    }
}
