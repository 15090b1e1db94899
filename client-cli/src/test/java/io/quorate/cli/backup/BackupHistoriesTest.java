package io.quorate.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.cli.backup.BackupStore.Entry;
import io.quorate.client.Header;
import io.quorate.client.Lineage;
import io.quorate.client.Lineage.History;
import io.quorate.client.Lineage.Origin;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What {@link Retention} keeps, and what {@link NewestBackup} takes, as histories come and go. */
final class BackupHistoriesTest {

    private static final long JUMP = 1_000_000;
    private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");

    private final List<Entry> destination = new ArrayList<>();
    private Instant clock = NOW.minus(Duration.ofDays(1));
    private long lastId;

    private final class Cluster {
        private final long id;
        private final List<History> lineage = new ArrayList<>();
        private long revision;
        private long ofGroup2;

        /** A cluster whose history has no id. */
        Cluster(long id) {
            this.id = id;
        }

        Cluster begin(Origin origin) {
            lineage.add(new History(++lastId, origin, revision));
            return this;
        }

        /** The cluster that goes on from one of this cluster's revisions. */
        Cluster successor(Origin origin, long from) {
            var next = new Cluster(origin == Origin.RESTORE ? id + 1 : id);
            next.lineage.addAll(lineage);
            next.revision = from;
            next.begin(origin).revision += JUMP;
            return next;
        }

        Retention retention() {
            var header = new Header(id, "n1", 1, 0, revision, Optional.empty());
            return new Retention(
                    new Lineage(header, List.copyOf(lineage)), List.copyOf(destination));
        }

        /** Saves each backup after one more write. */
        Cluster save(int keep, String... names) {
            for (String name : names) {
                revision++;
                var revisions = new TreeMap<>(Map.of(1, revision, 2, ofGroup2));
                String manifest = retention().nextManifest(revisions).encode();
                Entry saved = add(name, BackupManifest.decode(manifest.lines().toList()));
                destination.removeAll(retention().expired(keep, saved));
            }
            return this;
        }
    }

    private Cluster newCluster(long id) {
        return new Cluster(id).begin(Origin.NEW_CLUSTER);
    }

    private Entry add(String name, Optional<BackupManifest> manifest) {
        clock = clock.plusSeconds(1);
        var entry = new Entry(name, clock, 1, manifest, true);
        destination.add(manifest.isPresent() ? destination.size() : 0, entry);
        return entry;
    }

    private static String names(List<Entry> entries) {
        return String.join(" ", entries.stream().map(Entry::name).toList());
    }

    private void assertLeft(String kept, String fetched) {
        assertEquals(kept, names(destination));
        assertEquals(fetched, NewestBackup.among(destination, NOW).map(Entry::name).orElse("none"));
    }

    @Test
    void aClusterThatBeganAgainWithTheSameIdKeepsTheEarlierBackups() {
        newCluster(1).save(2, "a1", "a2", "a3");
        Cluster empty = newCluster(1).save(2, "b1", "b2", "b3", "b4");
        assertLeft("a2 a3 b3 b4", "none");
        assertEquals("a2 a3", names(empty.retention().foreign()));
        assertEquals("b3 b4", names(empty.retention().current()));
    }

    @Test
    void disksThatWereRolledBackKeepTheBackupsThatAreAhead() {
        Cluster cluster = newCluster(1).save(2, "a1", "a2", "a3", "a4");
        cluster.revision = 0;
        cluster.save(1, "b1", "b2");
        assertLeft("a3 a4 b2", "none");
        cluster.save(1, "b3", "b4", "b5");
        assertLeft("a3 a4 b5", "none");
    }

    @Test
    void aBackupThatIsAheadInAnyGroupStaysAfterTheClusterHasCaughtUp() {
        Cluster cluster = newCluster(1).save(2, "a1");
        cluster.ofGroup2 = 10;
        cluster.save(2, "a2");
        cluster.ofGroup2 = 5;
        cluster.save(1, "b1");
        assertLeft("a2 b1", "none");
        cluster.ofGroup2 = 20;
        cluster.save(1, "b2", "b3");
        cluster.successor(Origin.FAILOVER, cluster.revision).save(1, "c1");
        assertEquals("a2 b3 c1", names(destination));
    }

    @Test
    void aRestoredClusterKeepsItsSourceAndIsFetchedUntilTheSourceSavesAgain() {
        Cluster source = newCluster(1).save(2, "a1", "a2");
        Cluster restored = source.successor(Origin.RESTORE, 2).save(1, "b1", "b2");
        assertLeft("a1 a2 b2", "b2");
        source.save(2, "a3");
        assertLeft("a2 b2 a3", "none");
        restored.save(1, "b3");
        assertLeft("a2 a3 b3", "none");
    }

    @Test
    void aRestoreOfAnOlderBackupIsAFork() {
        newCluster(1).save(2, "a1", "a2").successor(Origin.RESTORE, 1).save(1, "b1");
        assertLeft("a1 a2 b1", "none");
    }

    @Test
    void twoRestoresOfOneBackupAreAFork() {
        Cluster source = newCluster(1).save(1, "a1");
        source.successor(Origin.RESTORE, 1).save(1, "b1");
        source.successor(Origin.RESTORE, 1).save(1, "c1", "c2");
        assertLeft("a1 b1 c2", "none");
    }

    @Test
    void theLastBackupBeforeEachFailoverStays() {
        Cluster promoted = newCluster(1).save(3, "a1", "a2", "a3").successor(Origin.FAILOVER, 2);
        promoted.save(2, "b1");
        assertLeft("a2 a3 b1", "b1");
        promoted.save(2, "b2");
        Cluster again = promoted.successor(Origin.FAILOVER, promoted.revision).save(2, "c1", "c2");
        assertLeft("a3 b2 c1 c2", "c2");
        assertEquals("a3 b2", names(again.retention().foreign()));
        again.successor(Origin.RESTORE, again.revision).save(1, "d1", "d2");
        assertLeft("a3 b2 c1 c2 d2", "d2");
    }

    @Test
    void aSiteThatGoesOnBesideThePromotedOneKeepsItsBackups() {
        Cluster old = newCluster(1).save(2, "a1");
        Cluster promoted = old.successor(Origin.FAILOVER, 1).save(1, "b1");
        old.save(2, "a2");
        promoted.save(1, "b2", "b3");
        assertLeft("a1 a2 b3", "none");
    }

    @Test
    void backupsFromBeforeAnUpgradeStayAndAreFollowed() {
        add("old", Optional.empty());
        Cluster cluster = new Cluster(1).save(1, "during1", "during2");
        assertLeft("old during1 during2", "during2");
        cluster.begin(Origin.UPGRADE).save(1, "a1", "a2");
        assertLeft("old during1 during2 a2", "a2");
        add("other", Optional.empty());
        assertLeft("other old during1 during2 a2", "none");
    }

    @Test
    void aNewClusterDoesNotContinueBackupsWithoutAManifest() {
        add("old", Optional.empty());
        newCluster(1).save(1, "a1");
        assertLeft("old a1", "none");
    }

    @Test
    void aNewClusterDoesNotContinueBackupsWithoutAnId() {
        new Cluster(1).save(1, "old");
        newCluster(1).save(1, "a1", "a2");
        assertLeft("old a2", "none");
    }

    @Test
    void withoutManifestsATimeInTheFutureDecidesNothing() {
        destination.add(new Entry("past", clock, 1, Optional.empty(), true));
        destination.add(new Entry("now", NOW, 1, Optional.empty(), true));
        assertLeft("past now", "now");
        destination.add(new Entry("future", NOW.plusSeconds(3600), 1, Optional.empty(), true));
        assertLeft("past now future", "none");
    }
}
