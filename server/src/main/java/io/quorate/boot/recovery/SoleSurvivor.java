package io.quorate.boot.recovery;

import io.quorate.adapter.rocks.StoreListener;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.exit.StartupException;
import io.quorate.boot.storage.GroupStorage;
import io.quorate.boot.storage.NodeStorage;
import io.quorate.boot.storage.PromotionFile;
import io.quorate.boot.storage.RosterFile;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.directory.LostGroups;
import io.quorate.core.directory.PlacementRules;
import io.quorate.core.directory.Roster;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.ForcedMembership;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.engine.TargetMembership;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.replica.digest.CorruptionChecker;
import io.quorate.replica.journal.GroupAppend;
import io.quorate.replica.journal.JournalCorruptException;
import io.quorate.replica.node.DataDirStatus;
import io.quorate.replica.standby.PromotionState;
import io.quorate.replica.storage.StateDirectories;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Recovers from the loss of a quorum by making the surviving node the only member, like etcd's
 * {@code --force-new-cluster}. The survivor keeps each group's whole log, even entries that may
 * never have been committed. The other members count as removed, so their ids cannot be used again.
 * As after the promotion of a standby site, a new epoch begins, and old members that come back are
 * fenced. No majority approves this step, so the operator must be sure that the other members'
 * disks are lost for good.
 *
 * <p>If the journal has a hole, each group goes on from its store and its log before the hole. A
 * new epoch then begins even if the node was the only member. So it does for a group of which the
 * node has nothing: group 1 records that group as lost, and its empty replica gets no vote.
 *
 * <p>With placed replicas on other nodes, only a node that is too damaged for {@code kvctl
 * placement recover} may go on like this. The directory then changes as it does in that recovery. A
 * replica that differs from its lost majority can never be repaired, so its group is lost.
 */
public final class SoleSurvivor {

    /** What the journal holds of one consensus group. */
    public record GroupLog(GroupId group, EngineKind engine, RecoveredState found) {

        public GroupLog {
            found = asLog(engine, found);
        }

        /**
         * The last index, with the log's highest term. Under Paxos an earlier entry may have it.
         */
        public LogId end() {
            long term = found.base().term();
            for (LogId skipped : found.skipped().lastOfTerms())
                term = Math.max(term, skipped.term());
            for (Entry entry : tail(found)) term = Math.max(term, entry.term());
            return new LogId(term, last(found).index());
        }

        public Members newestMembers() {
            return members(found);
        }
    }

    private SoleSurvivor() {}

    /**
     * Makes the node, which must be down, the only member. Returns one line for the operator.
     * Throws if the node runs or has no usable data, and has then changed no more than a start
     * would.
     *
     * @param announce gets the lines that say what is given up, before anything changes
     */
    public static String recover(KvdConfig given, Consumer<String> announce)
            throws StartupException {
        if (given.cluster().restoreFrom().isPresent()) {
            throw new StartupException("--sole-survivor and --restore-from exclude each other");
        }
        // Require existing data, so that a typo in --data-dir creates no new directory.
        if (ClusterIdResolver.identityOf(given).isEmpty()) throw noDataIn(given.node().dataDir());
        KvdConfig config = ClusterIdResolver.resolve(given);
        NodeStorage storage = NodeStorage.open(config, StoreListener.NONE);
        try {
            return recover(config, storage, announce);
        } catch (IOException | JournalCorruptException failed) {
            throw new StartupException(
                    "cannot use the data directory: " + StartupException.describe(failed), failed);
        } finally {
            close(storage);
        }
    }

    /** Throws if {@link #recover} would refuse a node whose storage it has opened. */
    public static void check(KvdConfig config, NodeStorage storage) throws StartupException {
        checkRecoverable(storage);
        var first =
                new GroupLog(
                        GroupId.FIRST, config.consensus().engine(), storage.first().recovered());
        checkPlacement(storage, first, false);
        var _ =
                soleMember(
                        config.id(), first, storage.first().state().epoch(), storage.promotion());
    }

    private static StartupException noDataIn(Path dataDir) {
        return new StartupException("there is no data in " + dataDir);
    }

    /** Runs the recovery. Idempotent: skips groups already reduced to this one member. */
    private static String recover(KvdConfig config, NodeStorage storage, Consumer<String> announce)
            throws IOException, JournalCorruptException, StartupException {
        NodeId self = config.id();
        checkRecoverable(storage);
        EngineKind engine = config.consensus().engine();
        var first = new GroupLog(GroupId.FIRST, engine, storage.first().recovered());
        List<GroupLog> logs = new ArrayList<>(List.of(first));
        List<String> notJoined = new ArrayList<>();
        List<String> damaged = new ArrayList<>();
        SortedMap<GroupId, String> diverged = new TreeMap<>();
        boolean hasDamage = false;
        SortedSet<GroupId> lost = new TreeSet<>();
        SortedMap<GroupId, Long> lastEntries = new TreeMap<>();
        lastEntries.put(GroupId.FIRST, last(first.found).index());
        boolean recordsLosses = version(storage, first) >= ClusterVersion.WITH_SAFE_RECOVERY;
        var opener =
                new GroupStorage.Opener(
                        config, storage.budgets(), StoreListener.NONE, storage.log());
        for (Roster.Assignment replica : storage.roster().of(self).replicas()) {
            KeyspaceLocation location = replica.location();
            if (!(location.route() instanceof Route.InGroup route)) continue;
            var opened = opener.group(replica, route, storage.roster().firstEpoch(route));
            StateDirectories stores = opened.directories();
            boolean hasDiverged =
                    !stores.wasUnopened()
                            && recordsLosses
                            && CorruptionChecker.differsFromMajority(
                                    replica.id(), opened.state(), stores.initialSnapshotIndex());
            // Only placement refuses an intact node, and reading a whole store takes long.
            hasDamage |=
                    hasDiverged
                            || stores.wasUnopened()
                            || (isPlaced(storage.roster().directory())
                                    && stores.whyCorrupt().isPresent());
            stores.close();
            if (stores.wasUnopened()) {
                damaged.add(location.keyspace().name());
                continue;
            }
            var log = new GroupLog(replica.log(), route.engine(), opened.recovered());
            boolean isLost = hasDiverged || isLost(replica, log);
            if (hasDiverged) diverged.put(replica.log(), location.keyspace().name());
            if (isLost) lost.add(location.group());
            if (isLost && recordsLosses) continue;
            lastEntries.put(location.group(), last(log.found).index());
            if (!members(log.found).voters().contains(replica.id()))
                notJoined.add(location.keyspace().name());
            logs.add(log);
        }
        checkPlacement(storage, first, hasDamage);
        Members before = members(first.found);
        long stateEpoch = storage.first().state().epoch();
        Members alone = soleMember(self, first, stateEpoch, storage.promotion());
        Directory directory = storage.roster().directory();
        Map<GroupId, Members> placed = Map.of();
        if (isPlaced(directory) && before.ids().size() > 1) {
            alone = before.promoted(List.of(self), alone.epoch());
            placed = placedMemberships(directory, self, alone.epoch());
            directory = PlacementRules.promoted(directory, alone, before.voters().size());
        }
        List<GroupId> affected =
                alone.epoch() > before.epoch()
                        ? SurvivorLosses.allOf(directory)
                        : List.copyOf(endsWithLosses(first) ? Set.of() : lost);
        if (recordsLosses && !affected.isEmpty() && alone.epoch() == before.epoch())
            alone = alone.inEpoch(1 + Math.max(stateEpoch, before.epoch()));
        boolean beginsEpoch = alone.epoch() > before.epoch();

        var losses = new SurvivorLosses(self, directory, lastEntries, lost, affected);
        if (isFenced(self, storage.promotion()))
            announce.accept(
                    "%s is fenced, because %s. If you start it while those members run, there are"
                                    .formatted(
                                            self,
                                            storage.promotion().plan().orElseThrow().whyFenced())
                            + " two clusters");
        if (!affected.isEmpty()) announce.accept(headline(self, before));
        losses.lines().forEach(line -> announce.accept("  " + line));
        Path dataDir = storage.directory().path();
        for (var replica : diverged.entrySet())
            announce.accept(
                    "The diverged store of %s is kept in %s. Delete it when you no longer need it"
                            .formatted(
                                    replica.getValue(),
                                    RosterFile.keepDiverged(dataDir, replica.getKey())));
        List<Command> record = new ArrayList<>();
        if (beginsEpoch && recordsLosses) {
            // A ring that had other members may be ahead of this directory, and is left alone.
            if (first.found.hole().isPresent() && before.ids().size() == 1)
                record.addAll(losses.ringRecoveries());
            record.addAll(losses.commands());
        }
        List<GroupAppend> appends =
                records(
                        logs,
                        alone,
                        placed,
                        lostDirectory(storage, first),
                        record.stream().map(CommandCodec::encode).toList());
        // If this recovery begins a new epoch, make older releases refuse the data directory. They
        // would mistake the new epoch for the promotion of a standby site, or fail on it.
        if (beginsEpoch) storage.directory().raiseFormatToNewest();
        if (!appends.isEmpty()) storage.journal().write(appends);
        boolean fences =
                !isFenced(self, storage.promotion())
                        && (beginsEpoch || storage.promotion().plan().isPresent());
        if (!fences) PromotionFile.delete(dataDir);
        else PromotionFile.write(dataDir, PromotionState.ofSurvivor(config.node().site(), alone));
        if (appends.isEmpty()) return self + " is already the only member";
        String stopped =
                damaged.isEmpty()
                        ? ""
                        : ". The stores of " + damaged + " are damaged, and stay stopped";
        if (first.found.hole().isPresent())
            return describeLoss(self, storage, logs, alone) + stopped;
        LogId last = last(first.found);
        String groups = appends.size() > 1 ? " of " + appends.size() + " groups" : "";
        String lacking =
                notJoined.isEmpty()
                        ? ""
                        : ". It had no vote in " + notJoined + ", and may lack their keys";
        return ("%s is now the only member%s, and has kept its log up to entry %s of term %s%s."
                        + " Start it as usual, then add new members under new names. It begins"
                        + " epoch %s, whose revisions lie above those of the lost writes")
                .formatted(
                        self, groups, last.index(), last.term(), lacking + stopped, alone.epoch());
    }

    /** The new membership of each placed group that the node holds, by the id of its log. */
    private static Map<GroupId, Members> placedMemberships(
            Directory directory, NodeId self, long epoch) {
        Map<GroupId, Members> memberships = new TreeMap<>();
        for (var entry : directory.replicaSets().entrySet()) {
            Optional<ReplicaSet> left = entry.getValue().promoted(Set.of(self));
            if (left.isEmpty()) continue;
            GroupId log = entry.getKey().logOf(left.get().replicas().first());
            memberships.put(log, entry.getValue().membersAfterPromotion(left.get(), epoch));
        }
        return memberships;
    }

    /** Whether a replica is empty, although its group may have had writes. */
    private static boolean isLost(Roster.Assignment replica, GroupLog log) {
        return last(log.found).index() == 0
                && (log.found.hole().isPresent()
                        || !LostGroups.areMostFounders(replica.location(), List.of(replica.id())));
    }

    /** Whether the command has run before, and the node has not been started since. */
    private static boolean endsWithLosses(GroupLog first) {
        List<Entry> tail = tail(first.found);
        return !tail.isEmpty()
                && tail.getLast().kind() == Entry.Kind.COMMAND
                && CommandCodec.decode(tail.getLast().payload()) instanceof Command.RecordLosses;
    }

    private static String headline(NodeId self, Members before) {
        SortedSet<NodeId> others = new TreeSet<>(before.ids());
        others.remove(self);
        return others.isEmpty()
                ? self + " gives up:"
                : "%s removes %s, whose disks may hold more, and gives up:"
                        .formatted(self, NodeId.join(others));
    }

    private static String describeLoss(
            NodeId self, NodeStorage storage, List<GroupLog> logs, Members alone) {
        List<String> kept =
                logs.stream()
                        .map(
                                log ->
                                        "group %s up to entry %s"
                                                .formatted(
                                                        log.group.value(), last(log.found).index()))
                        .toList();
        return ("%s goes on as the only member, although its journal is damaged (%s). It has"
                        + " kept %s. Later writes are lost, also in quorum keyspaces, and"
                        + " transactions across groups may be torn. After an orderly stop, the"
                        + " stores had all writes. Start it as usual. It begins epoch %s, whose"
                        + " revisions lie above those of the lost writes")
                .formatted(
                        self,
                        String.join("; ", storage.journal().holes()),
                        String.join(", ", kept),
                        alone.epoch());
    }

    /**
     * The command that brings group 1 up to the directory in the roster. The entries that made it
     * may lie behind a hole, but the node has already created and deleted groups by it.
     */
    private static List<Bytes> lostDirectory(NodeStorage storage, GroupLog first) {
        Directory stored = storage.roster().directory();
        return first.found.hole().isPresent()
                        && stored.version() > storage.first().state().directory().version()
                ? List.of(CommandCodec.encode(new Command.AdoptDirectory(stored.encode())))
                : List.of();
    }

    /** The cluster version, as far as group 1's log is known to be committed. */
    private static int version(NodeStorage storage, GroupLog first) {
        int version = storage.first().state().clusterVersion();
        for (Entry entry : tail(first.found)) {
            if (entry.kind() == Entry.Kind.COMMAND
                    && entry.index() <= first.found.acceptedRounds().learned()
                    && CommandCodec.decode(entry.payload()) instanceof Command.RaiseVersion raise)
                version = Math.max(version, raise.version());
        }
        return version;
    }

    /**
     * The journal records that make this node the only member of each group. Groups in which it
     * already is the only member are skipped.
     *
     * @param placed the new memberships of placed groups, by the ids of their logs
     * @param before what group 1 commits right before the new membership
     * @param commands what group 1 commits right after the new membership
     */
    static List<GroupAppend> records(
            List<GroupLog> logs,
            Members soleMember,
            Map<GroupId, Members> placed,
            List<Bytes> before,
            List<Bytes> commands) {
        List<GroupAppend> appends = new ArrayList<>();
        for (GroupLog log : logs) {
            Members now = members(log.found);
            Members alone =
                    placed.containsKey(log.group)
                            ? placed.get(log.group)
                            : aloneIn(now, soleMember);
            NodeId own = alone.ids().first();
            boolean hasHole = log.found.hole().isPresent();
            if (!hasHole && now.ids().equals(alone.ids()) && now.epoch() >= alone.epoch()) continue;
            long next = last(log.found).index() + 1;
            List<Bytes> preceding = log.group.isFirst() ? before : List.of();
            List<Bytes> following = log.group.isFirst() ? commands : List.of();
            var records =
                    new ArrayList<>(
                            ForcedMembership.records(
                                    own, log.engine, log.found, alone, next, preceding, following));
            if (hasHole) records.add(new JournalRecord.Repaired());
            appends.add(new GroupAppend(log.group, records));
        }
        return appends;
    }

    /** A placed group knows this node's replica by an id of its own. */
    private static Members aloneIn(Members group, Members soleMember) {
        NodeId self = soleMember.ids().first();
        NodeId own = group.idOn(self);
        return own.equals(self)
                ? soleMember
                : group.towards(onlyVoter(own, group)).settled().inEpoch(soleMember.epoch());
    }

    /**
     * The new membership of every group, in which this node is the only member.
     *
     * @param first the log of group 1
     * @param stateEpoch the epoch (count of restores and failovers) in group 1's state. After a
     *     restore, it may be higher than the epoch in the log
     * @param promotion this node's record of a standby site's promotion. Some groups may have begun
     *     that promotion already
     */
    static Members soleMember(
            NodeId self, GroupLog first, long stateEpoch, PromotionState promotion)
            throws StartupException {
        Members members = members(first.found);
        if (members.find(self).isEmpty()) {
            throw new StartupException(self + " is not one of the members " + members.ids());
        }

        long promoted = isFenced(self, promotion) ? 0 : promotion.epoch();
        long next = 1 + Math.max(Math.max(stateEpoch, members.epoch()), promoted);
        TargetMembership soleMember = onlyVoter(self, members);
        if (first.found.hole().isPresent() && promoted <= members.epoch())
            return members.towards(soleMember).settled().inEpoch(next);
        if (promoted > members.epoch()) return members.promoted(List.of(self), next);
        Members alone = members.towards(soleMember).settled();
        return members.ids().size() == 1 ? alone : alone.inEpoch(next);
    }

    private static TargetMembership onlyVoter(NodeId id, Members members) {
        var voter = new TreeMap<>(Map.of(id, members.find(id).orElseThrow().address()));
        return new TargetMembership(voter, new TreeMap<>());
    }

    /**
     * Whether a standby site was promoted to primary without this node. If so, a sole-survivor
     * recovery of this node must not lock out the promoted members, nor choose a higher epoch than
     * theirs.
     */
    private static boolean isFenced(NodeId self, PromotionState promotion) {
        return promotion.plan().filter(plan -> !plan.includes(self)).isPresent();
    }

    /** The recovered state as a contiguous log: for Paxos, the slots before the first gap. */
    private static RecoveredState asLog(EngineKind engine, RecoveredState found) {
        if (engine == EngineKind.RAFT) return found;
        long last = Math.max(found.base().index(), found.acceptedRounds().learned());
        List<Entry> log = new ArrayList<>();
        for (Entry entry : found.tail()) {
            if (entry.index() > last + 1) break;
            log.add(entry);
            last = entry.index();
        }
        return new RecoveredState(
                found.hardState(),
                found.base(),
                found.members(),
                found.skipped(),
                log,
                true,
                found.hole(),
                found.acceptedRounds());
    }

    private static List<Entry> tail(RecoveredState found) {
        return found.tailFollows() ? found.tail() : List.of();
    }

    private static LogId last(RecoveredState found) {
        if (!tail(found).isEmpty()) return tail(found).getLast().id();
        List<LogId> skipped = found.skipped().lastOfTerms();
        return skipped.isEmpty() ? found.base() : skipped.getLast();
    }

    /** The members in the log's newest membership entry, whether that is committed or not. */
    private static Members members(RecoveredState found) {
        Members members = found.members();
        for (Entry entry : found.skipped().memberships()) members = Members.of(entry);
        for (Entry entry : tail(found)) {
            if (entry.kind() == Entry.Kind.MEMBERSHIP) members = Members.of(entry);
        }
        return members;
    }

    private static void checkRecoverable(NodeStorage storage) throws StartupException {
        if (storage.first().directories().wasUnopened()) {
            throw new StartupException(
                    "group 1: "
                            + storage.first().state().damage().orElseThrow()
                            + ". Run --sole-survivor on another member, or restore a backup"
                            + " (--restore-from)");
        }
        RecoveredState found = storage.first().recovered();
        if (storage.binding().status() instanceof DataDirStatus.Refused(NodeId by)) {
            throw new StartupException(
                    "this node has lost its data directory ("
                            + by
                            + " knows it by another one): run --sole-survivor on a member that has"
                            + " its disk");
        }
        if (found.base().index() > 0 || !found.tail().isEmpty()) return;
        if (found.hole().isEmpty()) throw noDataIn(storage.directory().path());
        throw new StartupException(
                "the store has no entry, and the journal none before its damage: restore a backup"
                        + " (--restore-from)");
    }

    private static boolean isPlaced(Directory directory) {
        return directory.hasPlacedGroups()
                || (directory.usesPlacement() && !directory.rings().isEmpty());
    }

    /** Throws if the node can take part in a recovery that also keeps other nodes' replicas. */
    private static void checkPlacement(NodeStorage storage, GroupLog first, boolean hasDamagedStore)
            throws StartupException {
        Directory directory = storage.roster().directory();
        if (!isPlaced(directory)) return;
        boolean hasHole = first.found.hole().isPresent();
        if (members(first.found).ids().size() == 1) {
            // The only member may have a hole, or a group that an earlier run has recorded as lost.
            if (hasHole || directory.replicaSets().isEmpty()) return;
            throw new StartupException(
                    "this node is already the only member: start it as usual. If a placed"
                            + " group then has no leader, run 'kvctl placement recover'");
        }
        if ((hasHole || hasDamagedStore)
                && version(storage, first) >= ClusterVersion.WITH_SAFE_RECOVERY) return;
        throw new StartupException(
                "the cluster uses placement, and the replicas on other nodes would be lost: start"
                        + " all members that are left, and run 'kvctl placement recover'. Start"
                        + " a member whose scrub has found wrong rows with --scrub-rate 0");
    }

    private static void close(NodeStorage storage) throws StartupException {
        try {
            storage.journal().close();
            storage.close();
        } catch (IOException failed) {
            throw new StartupException("cannot close the data directory: " + failed, failed);
        }
    }
}
