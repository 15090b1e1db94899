package io.quorate.cli.backup;

import io.quorate.client.BackupPart;
import io.quorate.client.Groups;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A backup's snapshots of consensus groups. The members keep each snapshot until the backup has
 * saved it. Thread-safe.
 */
final class GroupSnapshots implements AutoCloseable {

    /**
     * How often to tell members that their snapshots are still needed. A member deletes a snapshot
     * that is unused for a minute.
     */
    private static final long KEEP_ALIVE_SECONDS = 15;

    /**
     * An inconsistency between the snapshots of two consensus groups in a backup. Some transaction
     * spans both groups, but only one of the snapshots includes it.
     *
     * @param difference the checksum of {@code group} minus the checksum of {@code other}. Each
     *     checksum covers the transactions that span both groups
     */
    record Tear(int group, int other, long difference) {

        String describe() {
            return "groups " + group + " and " + other + " differ in shared transactions";
        }
    }

    private final Map<Integer, HeldSnapshot> held = new ConcurrentSkipListMap<>();
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory());

    GroupSnapshots() {
        var _ =
                timer.scheduleWithFixedDelay(
                        this::keepAlive, KEEP_ALIVE_SECONDS, KEEP_ALIVE_SECONDS, TimeUnit.SECONDS);
    }

    private void keepAlive() {
        for (HeldSnapshot snapshot : held.values()) {
            var _ = snapshot.touch();
        }
    }

    void add(int group, HeldSnapshot snapshot) {
        held.put(group, snapshot);
    }

    /**
     * Hands a group's snapshot over to the caller, who must close it. Empty if the group was
     * deleted.
     */
    Optional<HeldSnapshot> remove(int group) {
        return Optional.ofNullable(held.remove(group));
    }

    /** The snapshot of the first consensus group, whose data includes the list of other groups. */
    BackupPart first() {
        return held.get(Groups.FIRST).part();
    }

    /**
     * The consensus groups besides group 1 (the metadata group), as a map from each group's number
     * to its keyspace's name.
     */
    SortedMap<Integer, String> others() {
        var others = new TreeMap<>(first().otherGroups());
        others.keySet().removeAll(first().rings());
        return others;
    }

    /** The reasons why some snapshots may lack acknowledged writes. */
    List<String> doubts() {
        return held.values().stream().flatMap(snapshot -> snapshot.doubt().stream()).toList();
    }

    /** Whether any snapshot has a transaction that wrote in several groups. */
    boolean haveTxns() {
        return held.values().stream()
                .anyMatch(snapshot -> !snapshot.taken().txnChecksums().isEmpty());
    }

    /**
     * Finds the pairs of consensus groups whose snapshots disagree about the transactions that span
     * both groups.
     *
     * <p>A group has no snapshot if it was created after the backup took its snapshot of the
     * cluster's metadata. Any transaction with such a group counts as a disagreement, because the
     * backup lacks that group's part. Transactions with a deleted group are ignored.
     */
    Set<Tear> tears() {
        int last = held.get(Groups.FIRST).taken().lastGroup();
        Set<Tear> tears = new LinkedHashSet<>();
        for (var snapshot : held.entrySet()) {
            int group = snapshot.getKey();
            for (int other : snapshot.getValue().taken().txnChecksums().keySet()) {
                int low = Math.min(group, other);
                int high = Math.max(group, other);
                long difference = checksum(low, high) - checksum(high, low);
                if (difference != 0 && (held.containsKey(other) || other > last))
                    tears.add(new Tear(low, high, difference));
            }
        }
        return tears;
    }

    private long checksum(int group, int other) {
        return held.containsKey(group)
                ? held.get(group).taken().txnChecksums().getOrDefault(other, 0L)
                : 0;
    }

    /**
     * Releases all snapshots except those of the given groups and of group 1, which stores the
     * cluster's metadata.
     */
    void retain(Set<Integer> groups) {
        for (int group : List.copyOf(held.keySet())) {
            if (group != Groups.FIRST && !groups.contains(group)) held.remove(group).close();
        }
    }

    void clear() {
        held.keySet().forEach(group -> held.remove(group).close());
    }

    @Override
    public void close() {
        timer.shutdownNow();
        clear();
    }
}
