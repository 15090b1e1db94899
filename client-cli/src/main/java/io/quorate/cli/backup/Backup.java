package io.quorate.cli.backup;

import io.quorate.cli.base.Futures;
import io.quorate.cli.status.ClusterHealth;
import io.quorate.cli.status.MemberStatuses;
import io.quorate.client.BackupPart;
import io.quorate.client.Groups;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.MemberStatus;
import io.quorate.client.core.Reason;
import io.quorate.wire.BackupFrame;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Writes a backup. Takes the snapshots of all consensus groups before downloading any. These
 * snapshots must be close in time, because a cross-group transaction should be in the snapshots of
 * all its groups or in none. The snapshot of a quorum (leaderless) keyspace is taken later, just
 * before that keyspace is downloaded.
 */
final class Backup {

    /** What to do with a backup that may lack writes, or that holds only part of a transaction. */
    enum OnFlaw {
        SAVE,
        REFUSE
    }

    /** Thrown when a snapshot is refused because it may lack acknowledged writes. */
    static final class NotUpToDate extends IOException {
        private static final long serialVersionUID = 1L;
    }

    /** Thrown when a backup is refused because it has only part of a cross-group transaction. */
    static final class NotWhole extends IOException {
        private static final long serialVersionUID = 1L;
    }

    /**
     * How long cross-group transactions may be paused while all groups take their snapshots. The
     * first attempt has the shortest limit, and each retry has the next longer one. A limit is long
     * enough if every member can flush its store in that time. Hashing a snapshot's files does not
     * need the pause.
     */
    private static final List<Duration> PAUSES =
            List.of(Duration.ofSeconds(2), Duration.ofSeconds(8), Duration.ofSeconds(30));

    /** How many groups are downloaded into a directory at once. */
    private static final int DOWNLOADS_MAX = 4;

    private interface GroupTask {
        void run(int group) throws IOException;
    }

    private final KvClient client;
    private final List<String> endpoints;
    private final OnFlaw unconfirmed;
    private final OnFlaw torn;
    private final SortedMap<Integer, SavedSnapshot> saved = new ConcurrentSkipListMap<>();

    private final CopyOnWriteArrayList<String> doubts = new CopyOnWriteArrayList<>();
    private volatile List<MemberStatuses.Row> members = List.of();
    private Optional<String> whyTorn = Optional.empty();

    /**
     * Prepares a backup.
     *
     * @param unconfirmed what to do if a snapshot might lack acknowledged writes, because no
     *     majority of its group confirmed that it is up to date
     * @param torn what to do if the backup contains only part of a cross-group transaction
     */
    Backup(KvClient client, List<String> endpoints, OnFlaw unconfirmed, OnFlaw torn) {
        this.torn = torn;
        this.client = client;
        this.endpoints = endpoints;
        this.unconfirmed = unconfirmed;
    }

    /** The snapshots that were written, by group. */
    SortedMap<Integer, SavedSnapshot> saved() {
        return saved;
    }

    /** One warning for each keyspace whose backup may lack acknowledged writes. */
    List<String> doubts() {
        return doubts;
    }

    /** Describes why the backup has partial cross-group transactions; empty if it has none. */
    Optional<String> whyTorn() {
        return whyTorn;
    }

    void writeTo(OutputStream out) throws IOException {
        try (var snapshots = new GroupSnapshots()) {
            takeConsensusGroups(snapshots);
            BackupPart first = snapshots.first();
            BackupFrame.writeHead(out, first.otherGroups().keySet());
            for (int group : groupsOf(first)) write(group, next(group, first, snapshots), out, out);
        }
        out.flush();
    }

    /**
     * Writes the backup into an empty directory: one file for each group, and last a file with the
     * manifests of all groups.
     */
    void writeTo(Path directory) throws IOException {
        try (var snapshots = new GroupSnapshots()) {
            takeConsensusGroups(snapshots);
            BackupPart first = snapshots.first();
            Map<Integer, ByteArrayOutputStream> manifests = new LinkedHashMap<>();
            groupsOf(first).forEach(group -> manifests.put(group, new ByteArrayOutputStream()));
            runAtOnce(
                    manifests.keySet(),
                    DOWNLOADS_MAX,
                    group ->
                            PrivateFiles.write(
                                    directory.resolve(BackupFrame.contentFile(group)),
                                    out ->
                                            write(
                                                    group,
                                                    next(group, first, snapshots),
                                                    manifests.get(group),
                                                    out)));
            PrivateFiles.write(
                    directory.resolve(BackupFrame.MANIFESTS_FILE),
                    out -> {
                        BackupFrame.writeHead(out, first.otherGroups().keySet());
                        for (ByteArrayOutputStream manifest : manifests.values())
                            manifest.writeTo(out);
                    });
        }
    }

    /**
     * The numbers of all consensus groups and quorum keyspaces, in the order in which the backup
     * stores them.
     */
    private static List<Integer> groupsOf(BackupPart first) {
        return Stream.concat(Stream.of(Groups.FIRST), first.otherGroups().keySet().stream())
                .toList();
    }

    /** The snapshot to write for a consensus group or quorum keyspace; empty if it was deleted. */
    private Optional<HeldSnapshot> next(int group, BackupPart first, GroupSnapshots snapshots)
            throws IOException {
        if (group == Groups.FIRST) return snapshots.remove(group);
        String keyspace = first.otherGroups().get(group);
        return first.rings().contains(group)
                ? takeRing(group, keyspace)
                : stillHeld(group, keyspace, snapshots);
    }

    /**
     * Returns the group's snapshot for download; empty if the group was deleted. This is normally
     * the snapshot that a member took earlier in this backup. If the member has lost that snapshot,
     * this method takes a new one.
     *
     * @throws KvException if the new snapshot and the lost one contain different cross-group
     *     transactions. The new snapshot might then not match those of the other groups
     */
    private Optional<HeldSnapshot> stillHeld(int group, String keyspace, GroupSnapshots snapshots)
            throws IOException {
        Optional<HeldSnapshot> earlier = snapshots.remove(group);
        if (earlier.isEmpty()) return earlier;
        try {
            Futures.await(earlier.get().touch());
            return earlier;
        } catch (KvException lost) {
            take(group, keyspace, 1, snapshots);
            Optional<HeldSnapshot> later = snapshots.remove(group);
            var checksums = earlier.get().taken().txnChecksums();
            if (later.isEmpty() || later.get().taken().txnChecksums().equals(checksums))
                return later;
            later.get().close();
            throw lost;
        }
    }

    private void write(
            int group, Optional<HeldSnapshot> taken, OutputStream manifests, OutputStream content)
            throws IOException {
        if (taken.isEmpty()) {
            BackupFrame.writeEnded(manifests);
            return;
        }
        try (HeldSnapshot held = taken.get()) {
            held.doubt().ifPresent(doubts::add);
            requireUpToDate(doubts);
            saved.put(group, held.writeTo(manifests, content));
        }
    }

    /**
     * Takes a snapshot of each consensus group. Snapshots taken at different times could have a
     * cross-group transaction's writes in one group but not in another. So if any snapshot contains
     * such a transaction, this method pauses new cross-group transactions and takes all snapshots
     * again.
     */
    private void takeConsensusGroups(GroupSnapshots snapshots) throws IOException {
        takeFirst(1, snapshots);
        for (var other : snapshots.others().entrySet()) {
            if (snapshots.haveTxns()) break;
            take(other.getKey(), other.getValue(), 1, snapshots);
        }
        if (!snapshots.haveTxns() || snapshots.others().isEmpty()) return;
        Set<GroupSnapshots.Tear> before = Set.of();
        for (Duration duration : PAUSES) {
            boolean isDrained = takeAllAtOnce(snapshots, duration);
            Set<GroupSnapshots.Tear> tears = snapshots.tears();
            whyTorn = tears.stream().findFirst().map(GroupSnapshots.Tear::describe);
            // Stop retrying if a transaction is only partly applied in the cluster itself, as can
            // happen after a disaster recovery. New snapshots cannot fix that. This case is assumed
            // when two things hold: the pause left no transaction open, and the snapshots have the
            // same mismatches as in the previous attempt.
            boolean isClusterTorn = isDrained && tears.equals(before);
            if (tears.isEmpty() || isClusterTorn) return;
            before = tears;
        }
        if (torn == OnFlaw.REFUSE) throw new NotWhole();
    }

    /**
     * Pauses cross-group transactions and takes all snapshots again. Returns true if every group
     * confirmed the pause and had finished its open transactions.
     */
    private boolean takeAllAtOnce(GroupSnapshots snapshots, Duration pauseMax) throws IOException {
        SortedMap<Integer, String> known = snapshots.others();
        snapshots.clear();
        var groups = new TreeSet<>(known.keySet());
        groups.add(Groups.FIRST);
        try (var pause = new TxnPause(client, groups, pauseMax)) {
            runAtOnce(
                    groups,
                    groups.size(),
                    group -> {
                        if (group == Groups.FIRST) takeFirst(groups.size(), snapshots);
                        else take(group, known.get(group), groups.size(), snapshots);
                    });
            snapshots.retain(snapshots.others().keySet());
            for (var other : snapshots.others().entrySet()) {
                if (!known.containsKey(other.getKey()))
                    take(other.getKey(), other.getValue(), 1, snapshots);
            }
            return pause.isDrained();
        }
    }

    /**
     * Runs a task for each group, at most {@code threadsMax} at a time. After a task fails, starts
     * no further task, and rethrows the failure.
     */
    private static void runAtOnce(Set<Integer> groups, int threadsMax, GroupTask task)
            throws IOException {
        List<Future<?>> results = new ArrayList<>();
        var hasFailed = new AtomicBoolean();
        try (var threads = Executors.newFixedThreadPool(threadsMax, Thread.ofVirtual().factory())) {
            for (int group : groups) {
                Callable<Integer> call =
                        () -> {
                            try {
                                if (!hasFailed.get()) task.run(group);
                                return group;
                            } catch (IOException | RuntimeException failed) {
                                hasFailed.set(true);
                                throw failed;
                            }
                        };
                results.add(threads.submit(call));
            }
        }
        for (Future<?> result : results) {
            if (result.state() != Future.State.FAILED) continue;
            if (result.exceptionNow() instanceof IOException failed) throw failed;
            if (result.exceptionNow() instanceof RuntimeException failed) throw failed;
            throw new IllegalStateException(result.exceptionNow());
        }
    }

    private void takeFirst(int atOnce, GroupSnapshots snapshots) throws IOException {
        KvClient first = client.inGroup(Groups.FIRST);
        MemberStatuses cluster = MemberStatuses.require(first, endpoints);
        members = cluster.members();
        MemberStatus asked = cluster.statuses().getFirst();
        boolean hasLeader =
                cluster.statuses().stream().anyMatch(status -> !status.leader().isEmpty());
        OptionalLong acknowledged =
                hasLeader ? acknowledged(first, "default") : OptionalLong.empty();
        snapshots.add(
                Groups.FIRST, new GroupBackup(first, "default", asked).take(acknowledged, atOnce));
        requireUpToDate(snapshots.doubts());
    }

    /**
     * Takes a group's snapshot, unless the group was deleted.
     *
     * <p>Only the group's leader can confirm that the snapshot has all acknowledged writes. So if
     * the group has no leader, this method waits for an election. It does not wait if another
     * snapshot is already unconfirmed, because the backup may then lack writes in any case.
     */
    private void take(int number, String keyspace, int atOnce, GroupSnapshots snapshots)
            throws IOException {
        KvClient group = client.onlyPartitionIn(number);
        try {
            boolean mayHaveLeader =
                    snapshots.doubts().isEmpty() || !status(group).leader().isEmpty();
            OptionalLong acknowledged =
                    mayHaveLeader ? acknowledged(group, keyspace) : OptionalLong.empty();
            var source = new GroupBackup(group, keyspace, status(group));
            snapshots.add(number, source.take(acknowledged, atOnce));
        } catch (KvException failed) {
            if (!hasEnded(failed)) throw failed;
        }
        requireUpToDate(snapshots.doubts());
    }

    /** Takes a snapshot of a quorum keyspace; empty if the keyspace was deleted. */
    private Optional<HeldSnapshot> takeRing(int number, String keyspace) throws IOException {
        try {
            return Optional.of(new RingBackup(client.inGroup(number), keyspace).take(members));
        } catch (KvException failed) {
            if (hasEnded(failed)) return Optional.empty();
            throw failed;
        }
    }

    /**
     * Whether a retry on another member is useless, because the keyspace is deleted or Ctrl-C was
     * pressed.
     */
    static boolean isFinal(KvException why) {
        return hasEnded(why) || why.reason() == Reason.CANCELLED;
    }

    /**
     * Whether a snapshot that failed on one member with this error may succeed on another member.
     */
    static boolean mayWorkElsewhere(KvException why) {
        return switch (why.reason()) {
            case STATE_UNSOUND, NO_SPACE, NO_LEADER, SHUTTING_DOWN -> true;
            default -> false;
        };
    }

    private static boolean hasEnded(KvException why) {
        return why.reason() == Reason.KEYSPACE_NOT_FOUND;
    }

    private void requireUpToDate(List<String> found) throws NotUpToDate {
        if (found.isEmpty() || unconfirmed == OnFlaw.SAVE) return;
        doubts.addAllAbsent(found);
        throw new NotUpToDate();
    }

    /**
     * Asks the members in turn for a group's status, and returns the first response from a member
     * that already belongs to the group. If every member that answers is still joining the group,
     * returns the last response.
     */
    private MemberStatus status(KvClient group) {
        List<KvException> failures = new ArrayList<>();
        Optional<MemberStatus> joining = Optional.empty();
        for (MemberStatuses.Row member : members) {
            try {
                MemberStatus status =
                        Futures.await(member.through(group).statusAsync(member.address()));
                if (status.members().stream().anyMatch(peer -> peer.id().equals(member.id())))
                    return status;
                joining = Optional.of(status);
            } catch (KvException down) {
                if (isFinal(down)) throw down;
                failures.add(down);
            }
        }
        return joining.orElseThrow(failures::getFirst);
    }

    /**
     * A revision that includes all of the group's acknowledged writes; empty if the group cannot
     * reach a majority to confirm the revision.
     */
    private static OptionalLong acknowledged(KvClient group, String keyspace) {
        try {
            return OptionalLong.of(ClusterHealth.confirmedRevision(group, keyspace));
        } catch (KvException noMajority) {
            if (isFinal(noMajority)) throw noMajority;
            return OptionalLong.empty();
        }
    }
}
