package io.quorate.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.v1.DirectoryReport;
import io.quorate.v1.Member;
import io.quorate.v1.Role;
import io.quorate.v1.StartObstacle;
import io.quorate.v1.StartObstacleKind;

import org.junit.jupiter.api.Test;

import java.util.List;

/** The ways on after a lost majority, their order, and the losses that each announces. */
class LostMajorityTest {

    private static final String FIRST = "config=unreplicated default=unreplicated";

    @Test
    void aSilentEndpointThatNoSurvivorKnowsIsStartedBeforeAnythingIsGivenUp() {
        var cluster = new ClusterFacts("n1 n2 n3").stop("n2", "n3");
        List<String> ways = cluster.steps("n2", "n3");
        List<String> withStart = cluster.unknownNode("n4").steps("n2", "n3");
        assertEquals("start all", withStart.getFirst());
        assertEquals(ways, withStart.subList(1, withStart.size()));
    }

    @Test
    void aMemberThatWasRemovedLongAgoDoesNotExplainASilentEndpoint() {
        var cluster = new ClusterFacts("n1 n2 n3 n4").stop("n2", "n3", "n4").remove("n4");
        cluster.withoutEndpoint("n4").unknownNode("n5");
        assertEquals("start all", cluster.firstStep("n2", "n3"));
    }

    @Test
    void aLostMemberThatIsLeftOutOfTheEndpointsDoesNotExplainAnotherAddress() {
        var cluster = new ClusterFacts("n1 n2 n3").stop("n2", "n3").withoutEndpoint("n2");
        assertEquals("placement recover n2 n3 | " + FIRST, cluster.firstStep("n2", "n3"));
        assertEquals("start all", cluster.unknownNode("n4").firstStep("n2", "n3"));
    }

    @Test
    void anUnexplainedEndpointDoesNotHideWhatGivingUpAMajorityLoses() {
        var cluster = new ClusterFacts("n1 n2 n3").stop("n1", "n2").unknownNode("n4");
        assertEquals("doctor --gone n1,n2 | " + FIRST, cluster.steps().getLast());
    }

    @Test
    void aRecoveryNamesTheSilentEndpointsThatItOnlyCounted() {
        var cluster = new ClusterFacts("n1 n2 n3").stop("n1", "n2");
        assertFalse(firstSummary(cluster, "n1", "n2").contains("assumes"));

        cluster.listing("n1", Member.Builder::clearClientAddress);
        cluster.withoutEndpoint("n1").unknownNode("n4");
        String summary = firstSummary(cluster, "n1", "n2");
        assertTrue(summary.contains("each silent endpoint (n4:7101) is one of n1."), summary);
    }

    @Test
    void theKeysOfALastMemberWithACorruptFirstGroupAreExportedBeforeTheRestore() {
        var cluster = new ClusterFacts("n1 n2 n3").group("orders").stop("n1", "n2").damage("n3", 1);
        String summary = firstSummary(cluster, "n1", "n2");
        assertTrue(summary.startsWith("First save the keys"), summary);
    }

    @Test
    void aDamagedGroupIsRefilledFromARemovedMemberThatHasItsKeys() {
        var cluster = new ClusterFacts("n1 n2").placed("orders", "n1").damage("n1", 2).remove("n2");
        cluster.of("n2").setRemoved(true).setFence("n1 went on alone");
        cluster.of("n2").addGroups(cluster.replica("n1", 2).clone().setCorrupt(false));
        String summary = firstSummary(cluster);
        assertTrue(summary.contains("the keys that are left on the removed n2"), summary);
    }

    private static String firstSummary(ClusterFacts cluster, String... gone) {
        return Diagnosis.of(cluster.facts(gone)).findings().getFirst().steps().getFirst().summary();
    }

    @Test
    void silentMembersAreStartedBeforeAnythingIsGivenUp() {
        var cluster = new ClusterFacts("n1 n2 n3").stop("n1", "n2");
        assertEquals(
                List.of("start n1; start n2", "doctor --gone n1,n2 | " + FIRST), cluster.steps());
        assertEquals("start n2", cluster.firstStep("n1"));
        assertEquals(List.of("placement recover n1 n2 | " + FIRST), cluster.steps("n1", "n2"));
    }

    @Test
    void aSurvivorThatWasInEveryQuorumLosesNothing() {
        assertEquals("placement recover n1", new ClusterFacts("n1 n2").stop("n1").firstStep("n1"));
    }

    @Test
    void severalSurvivorsRecoverTogetherBecauseEachMayBeAhead() {
        var cluster =
                new ClusterFacts("n1 n2 n3 n4 n5")
                        .group("orders")
                        .ahead("n4", 1, 3)
                        .ahead("n5", 2, 4)
                        .stop("n1", "n2", "n3");
        assertEquals(
                List.of("placement recover n1 n2 n3 | " + FIRST + " orders=unreplicated"),
                cluster.steps("n1", "n2", "n3"));
    }

    @Test
    void belowVersionTenTheSurvivorWithTheLatestTermGoesOnAlone() {
        var cluster = new ClusterFacts("n1 n2 n3 n4 n5").stop("n1", "n2", "n3");
        cluster.replica("n4", 1).setLastIndex(120);
        cluster.replica("n5", 1).setLastTerm(3);
        List.of("n4", "n5").forEach(id -> cluster.of(id).getStatusBuilder().setClusterVersion(9));
        assertEquals(
                List.of("stop n4; stop n5; n5 --sole-survivor; start n5 | " + FIRST),
                cluster.steps("n1", "n2", "n3"));
    }

    @Test
    void aStandbySiteThatHasMoreIsPromotedAfterItsRingsAreExported() {
        var cluster =
                new ClusterFacts("n1 n2 n3 w1 w2 w3")
                        .group("orders")
                        .ring("carts", "n1", "n2", "n3")
                        .ahead("w2", 2, 12)
                        .stop("n1", "n2");
        assertEquals(
                List.of(
                        "stop clients [carts]; "
                                + "export carts-19700101T000000.jsonl --keyspace carts --r 1;"
                                + " stop n3; standby promote west;"
                                + " must finish; import carts-19700101T000000.jsonl --keyspace"
                                + " carts | carts=unreplicated "
                                + FIRST
                                + " orders=unreplicated",
                        "placement recover n1 n2 --force | carts=unreplicated "
                                + FIRST
                                + " orders=12"),
                cluster.steps("n1", "n2"));
    }

    @Test
    void thePrimarySiteGoesOnIfNoStandbyHasMore() {
        var cluster = new ClusterFacts("n1 n2 n3 w1").ahead("n3", 1, 2).stop("n1", "n2");
        assertEquals(
                List.of(
                        "placement recover n1 n2 | " + FIRST,
                        "stop n3; standby promote west | config=2 default=2"),
                cluster.steps("n1", "n2"));
    }

    @Test
    void aRecoveryThatDiscardsWhatAStandbyHasIsForcedAndComesSecond() {
        var cluster =
                new ClusterFacts("n1 n2 n3 w1")
                        .placed("logs", "n1", "w1")
                        .ahead("n2", 1, 5)
                        .stop("n1");
        assertEquals(
                List.of(
                        "stop clients [config, default, logs]; wait; stop n2; stop n3;"
                                + " standby promote west | logs=unreplicated",
                        "placement recover n1 --force | logs=all"),
                cluster.steps("n1"));
    }

    @Test
    void aStandbySiteWithoutItsOwnMajorityRecovers() {
        var cluster =
                new ClusterFacts("n1 w1 w2 w3").placed("logs", "n1", "w1").stop("n1", "w2", "w3");
        assertEquals(
                "placement recover n1 w2 w3 | " + FIRST + " logs=unreplicated",
                cluster.firstStep("n1", "w2", "w3"));
    }

    @Test
    void aRecoveryAnnouncesOnlyTheKeyspacesThatLostAWriteQuorum() {
        var cluster =
                new ClusterFacts("n1 n2 n3 n4 n5")
                        .placed("hit", "n1", "n2", "n3")
                        .placed("spared", "n2", "n3", "n4")
                        .placed("single", "n1")
                        .ring("carts", "n1", "n4", "n5")
                        .ring("views", "n1", "n2", "n5")
                        .stop("n1", "n2");
        assertEquals(
                "placement recover n1 n2 | hit=unreplicated single=all views=unreplicated",
                cluster.firstStep("n1", "n2"));
    }

    @Test
    void aSmallWriteQuorumLosesWritesWithAMinority() {
        var cluster = new ClusterFacts("n1 n2 n3 n4 n5").stop("n1", "n2");
        for (String id : List.of("n3", "n4", "n5"))
            cluster.replica(id, 1)
                    .getGroupBuilder()
                    .setWriteQuorum(2)
                    .setRole(Role.CANDIDATE)
                    .setLeader("");
        assertEquals("placement recover n1 n2 | " + FIRST, cluster.firstStep("n1", "n2"));
    }

    @Test
    void transactionsWithAGroupThatIsCutMayBeTorn() {
        var cluster =
                new ClusterFacts("n1 n2 n3 n4 n5")
                        .placed("hit", "n1", "n2", "n3")
                        .placed("partner", "n3", "n4", "n5")
                        .placed("apart", "n3", "n4", "n5")
                        .stop("n1", "n2");
        cluster.replica("n4", 3).addTransactionPartners(2);
        assertEquals(
                "placement recover n1 n2 --allow-torn | hit=unreplicated | torn [hit, partner]",
                cluster.firstStep("n1", "n2"));
    }

    @Test
    void aRecoveryNamesANodeThatOnlyAnUncommittedEntryAdds() {
        var cluster = new ClusterFacts("n1 n2").stop("n1");
        cluster.of("n2").addProposedMembers("n3");
        assertEquals("placement recover n1 n3", cluster.firstStep("n1"));
    }

    @Test
    void onlyASurvivorThatKnowsTheNamedNodesGetsTheCommand() {
        var cluster = new ClusterFacts("n1 n2 n3 n4").stop("n1", "n2");
        cluster.of("n4").addProposedMembers("n5");
        Step step =
                Diagnosis.of(cluster.facts("n1", "n2")).findings().getFirst().steps().getFirst();
        String command = "placement recover n1 n2 n5 --endpoints n4:7101 --timeout 1m";
        assertEquals(List.of(new Action.Kvctl(List.of(command.split(" ")))), step.actions());
    }

    @Test
    void aGroupGoesOnFromTheTargetOfAMoveIfThatHasItsLog() {
        var cluster = new ClusterFacts("n1 n2 n3").placed("own", "n2");
        cluster.of("n1").addGroups(cluster.replica("n2", 2));
        cluster.stop("n2");
        assertEquals("placement recover n2 | own=unreplicated", cluster.firstStep("n2"));
        cluster.replica("n1", 2).setLastIndex(0);
        assertTrue(cluster.firstStep("n2").endsWith("own=all"), cluster.firstStep("n2"));
    }

    @Test
    void withPlacementTheLastMemberGoesOnAloneOnlyIfItCannotJoinARecovery() {
        var cluster = new ClusterFacts("n1 n2 n3").placed("own", "n1", "n2", "n3").stop("n1", "n2");
        assertTrue(cluster.firstStep("n1", "n2").startsWith("placement recover"));
        cluster.damage("n3", 2).replica("n3", 2).setUnopened(true).setLastIndex(0);
        assertEquals(
                "stop n3; n3 --sole-survivor; start n3 | " + FIRST + " own=all",
                cluster.firstStep("n1", "n2"));
    }

    @Test
    void aRecoveryWaitsForTheElectionThatRepairsASurvivor() {
        var cluster =
                new ClusterFacts("n1 n2 n3").group("orders").placed("own", "n1").damage("n2", 2);
        cluster.replica("n1", 3).getGroupBuilder().setRole(Role.MENDING).clearLeader();
        for (String id : List.of("n1", "n2", "n3"))
            cluster.replica(id, 2).getGroupBuilder().setRole(Role.FOLLOWER).clearLeader();
        assertEquals(Finding.Kind.LOST_MAJORITY, cluster.kinds().getFirst());
        assertEquals("wait", cluster.firstStep());
    }

    @Test
    void aMemberWithAHoleInItsJournalIsNoVoter() {
        var cluster = new ClusterFacts("n1 n2 n3").stop("n1");
        cluster.replica("n2", 1)
                .setLastIndex(80)
                .getGroupBuilder()
                .setRole(Role.MENDING)
                .setAppliedIndex(80);
        assertEquals("stop n2; placement recover n1 n2 | " + FIRST, cluster.firstStep("n1"));
    }

    @Test
    void aGroupThatOnlyAMemberWithAHoleHasIsExportedIfAnotherMemberHasMoreOfTheRest() {
        var cluster = new ClusterFacts("n1 n2 n3 n4").group("orders").stop("n1", "n2");
        cluster.of("n4").removeGroups(1);
        for (int group : List.of(1, 2))
            cluster.replica("n3", group).getGroupBuilder().setRole(Role.MENDING);
        assertTrue(cluster.firstStep("n1", "n2").contains("n3 --sole-survivor"));

        cluster.ahead("n4", 1, 3);
        assertEquals(
                "stop clients [orders];"
                        + " export orders-19700101T000000.jsonl --keyspace orders"
                        + " --stale; stop n3; placement recover n1 n2 n3;"
                        + " must finish; keyspace recover orders --accept-data-loss;"
                        + " import orders-19700101T000000.jsonl --keyspace orders"
                        + " --fallback-ttl 24h | "
                        + FIRST
                        + " orders=unreplicated",
                cluster.firstStep("n1", "n2"));
    }

    @Test
    void votersThatNeverGotAGroupsLogElectNoLeader() {
        var cluster = new ClusterFacts("n1 n2 n3").group("orders").stop("n1");
        for (String id : List.of("n2", "n3"))
            cluster.replica(id, 2).clear().getGroupBuilder().setNumber(2).setRole(Role.OUTSIDER);
        assertEquals("placement recover n1 | orders=all", cluster.firstStep("n1"));
    }

    @Test
    void theLastMemberGoesOnAloneRatherThanRaceItsDamagedStore() {
        var cluster =
                new ClusterFacts("n1 n2 n3")
                        .placed("orders", "n1", "n2", "n3")
                        .stop("n1", "n2")
                        .damage("n3", 2);
        assertEquals(
                List.of(
                        "stop n3; n3 --sole-survivor; start n3 | "
                                + FIRST
                                + " orders=unreplicated"),
                cluster.steps("n1", "n2"));

        // A replica that differs from its lost majority stays stopped.
        cluster.replica("n3", 2).setStaysQuarantined(true).getGroupBuilder().setDamaged(false);
        assertEquals(
                "stop n3; n3 --sole-survivor; start n3 | " + FIRST + " orders=all",
                cluster.firstStep("n1", "n2"));
    }

    @Test
    void survivorsWithWrongRowsInDifferentGroupsRecoverTogetherAndScrubAgain() {
        var cluster = new ClusterFacts("n1 n2 n3 n4").group("a").group("b").stop("n1", "n2");
        cluster.replica("n3", 2).setCorrupt(true);
        cluster.replica("n4", 3).setCorrupt(true);
        String first = cluster.firstStep("n1", "n2");
        assertEquals(
                "stop n3; start n3 --scrub-rate 0; stop n4; start n4 --scrub-rate 0;"
                        + " placement recover n1 n2; stop n3; start n3; stop n4; start n4",
                first.replaceFirst(" \\|.*", ""));

        cluster.replica("n3", 2).setStaysQuarantined(true);
        cluster.replica("n4", 3).setStaysQuarantined(true);
        first = cluster.firstStep("n1", "n2");
        assertTrue(first.contains("--sole-survivor"), first);
    }

    @Test
    void aDamagedMemberTakesPartWithoutScrubsIfItAloneHasAGroup() {
        var cluster =
                new ClusterFacts("n1 n2 n3 n4 n5")
                        .group("orders")
                        .placed("own", "n4")
                        .stop("n1", "n2", "n3")
                        .damage("n4", 2);
        String rest = " orders=unreplicated";
        List<String> ways =
                List.of(
                        "stop n4; start n4 --scrub-rate 0; placement recover n1 n2 n3 | "
                                + FIRST
                                + rest,
                        "stop clients [own]; export own-19700101T000000.jsonl --keyspace own"
                                + " --stale; stop n4; placement recover n1 n2 n3 n4;"
                                + " must finish; keyspace recover own --accept-data-loss;"
                                + " import own-19700101T000000.jsonl --keyspace own"
                                + " --fallback-ttl 24h | "
                                + FIRST
                                + rest
                                + " own=unreplicated");
        assertEquals(ways, cluster.steps("n1", "n2", "n3"));

        // A call has met the damage again. That need not happen at the next start.
        cluster.of("n4").setNeverScrubs(true);
        List<String> again = cluster.steps("n1", "n2", "n3");
        assertEquals(ways, again.subList(0, 2));
        assertTrue(again.getLast().contains("backup restore"), again::toString);
    }

    @Test
    void aSiteWithTheOnlyIntactCopyOfAGroupComesBeforeADamagedSurvivor() {
        var cluster =
                new ClusterFacts("n1 n2 n3 w1")
                        .group("orders")
                        .ahead("n1", 1, 2)
                        .stop("n2", "n3")
                        .damage("n1", 2);
        String step = cluster.firstStep("n2", "n3");
        assertTrue(step.startsWith("stop n1; standby promote west"), step);
    }

    @Test
    void aLearnerGoesOnIfTheStoreOfTheOnlyVoterDoesNotOpen() {
        var cluster = new ClusterFacts("n1 w1").group("orders").damage("n1", 2);
        cluster.replica("n1", 2)
                .setUnopened(true)
                .setLastIndex(0)
                .getGroupBuilder()
                .setRole(Role.OUTSIDER)
                .setLeader("");
        cluster.replica("w1", 2).getGroupBuilder().setLeader("");
        assertEquals(
                "stop clients [config, default, orders]; wait; stop n1; standby promote west"
                        + " | orders=unreplicated",
                cluster.firstStep());
    }

    @Test
    void frozenMembersRepeatTheirRecovery() {
        var cluster = new ClusterFacts("n1 n2 n3").stop("n1", "n2");
        cluster.of("n3").setFrozen(true);
        assertEquals("placement recover n1 n2 | " + FIRST, cluster.firstStep("n1", "n2"));
    }

    @Test
    void aFullDiskIsFreedBeforeARecovery() {
        var cluster = new ClusterFacts("n1 n2 n3").stop("n1", "n2");
        cluster.of("n3").setDiskFull(true);
        assertEquals(List.of("free n3"), cluster.steps("n1", "n2"));
    }

    @Test
    void aMemberOfAnOlderReleaseGetsNoRecovery() {
        var cluster = new ClusterFacts("n1 n2 n3 n4 n5").stop("n1", "n2", "n3").older("n4");
        assertEquals(List.of("manual [n4]"), cluster.steps("n1", "n2", "n3"));
    }

    @Test
    void anOnlyMemberThatDoesNotStartGoesOnFromItsStoresOrFromABackup() {
        var obstacle =
                StartObstacle.newBuilder()
                        .setKind(StartObstacleKind.START_OBSTACLE_KIND_DAMAGED_JOURNAL);
        for (boolean canSurvive : List.of(true, false)) {
            var cluster = new ClusterFacts("n1").stop("n1");
            DirectoryReport.Builder report =
                    cluster.report("n1")
                            .setWouldStart(false)
                            .addObstacles(obstacle)
                            .setCanBeSoleSurvivor(canSurvive);
            report.getGroupsBuilder(0).setHasHole(true);
            assertEquals(
                    (canSurvive ? "n1 --sole-survivor; start n1" : "backup restore DEST")
                            + " | *=unreplicated default=unreplicated",
                    cluster.inspected(report).firstStep());
        }
    }

    @Test
    void withoutAnyAnswerABackupComesFirstOnlyIfAllAreGone() {
        var cluster =
                new ClusterFacts("n1 n2 n3")
                        .stop("n1", "n2", "n3")
                        .backup("b1.qs", ClusterFacts.HISTORY);
        assertEquals("start all", cluster.firstStep("n1", "n2"));
        assertEquals(
                "backup restore /backups --name b1.qs | *=unreplicated",
                cluster.firstStep("n1", "n2", "n3"));
    }

    @Test
    void aBackupThatHasMoreThanTheSurvivorComesFirst() {
        var cluster =
                new ClusterFacts("n1 n2 n3").stop("n1", "n2").backup("b.qs", ClusterFacts.HISTORY);
        cluster.replica("n3", 1).getGroupBuilder().setRevision(37);
        assertEquals(
                List.of(
                        "backup restore /backups --name b.qs"
                                + " | *=unreplicated config=unreplicated default=unreplicated",
                        "placement recover n1 n2 | config=3 default=3"),
                cluster.steps("n1", "n2"));
    }

    @Test
    void aSurvivorThatMayHaveMoreThanTheBackupComesFirstAndSaysWhatItLacks() {
        var cluster =
                new ClusterFacts("n1 n2 n3")
                        .group("orders")
                        .stop("n1", "n2")
                        .backup("b.qs", ClusterFacts.HISTORY);
        cluster.replica("n3", 1).getGroupBuilder().setRevision(37);
        assertEquals(
                "placement recover n1 n2 | config=3 default=3 orders=unreplicated",
                cluster.firstStep("n1", "n2"));
    }

    @Test
    void aStepThatGivesUpAnEmptyDirectoryFirstAsksWhetherItIsMounted() {
        var cluster = new ClusterFacts("n1 n2 n3").stop("n1", "n2");
        cluster.of("n3").addWipedMembers("n2");
        Step step = Diagnosis.of(cluster.facts("n1")).findings().getFirst().steps().getFirst();
        assertTrue(step.summary().startsWith("First check --data-dir and its volume on n2."));
    }

    @Test
    void twoSoleSurvivorsAreTwoClustersAndOneIsSavedBeforeItStops() {
        var cluster = new ClusterFacts("n1 n2").remove("n2");
        List.of("n1", "n2").forEach(id -> cluster.replica(id, 1).setEpoch(1));
        cluster.of("n1").addHistories(1);
        cluster.of("n2").addHistories(2).getStatusBuilder().setLeader("n2");
        assertEquals(
                "backup save n2-19700101T000000.backups; stop n2 | *=unreplicated",
                cluster.firstStep());
    }

    @Test
    void aVoterThatTheOthersHaveNeverMetMayHaveAnEarlierCluster() {
        var cluster =
                new ClusterFacts("n1 n2 n3").stop("n3").listing("n3", its -> its.setIncarnation(0));
        assertEquals(List.of("start n3", "doctor --gone n3 | *=unreplicated"), cluster.steps());
    }

    @Test
    void aMemberWithoutALogIsNoSurvivor() {
        var cluster = new ClusterFacts("n1 n2 n3").stop("n1", "n2");
        cluster.of("n3").setUnconfirmed(true);
        cluster.replica("n3", 1).setLastTerm(0).setLastIndex(0);
        assertEquals("backup restore DEST | *=unreplicated", cluster.firstStep("n1", "n2", "n7"));
    }

    @Test
    void aRestoreComesLastAndTakesTheLastBackupOfThisHistory() {
        var cluster =
                new ClusterFacts("n1 n2 n3")
                        .group("orders")
                        .group("later")
                        .stop("n1", "n2")
                        .backup("own.qs", ClusterFacts.HISTORY)
                        .backup("foreign.qs", 5);
        assertEquals(
                "backup restore /backups --name own.qs"
                        + " | *=unreplicated config=10 default=10 later=all orders=10",
                cluster.steps("n1", "n2").getLast());
    }
}
