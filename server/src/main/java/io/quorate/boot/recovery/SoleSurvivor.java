package io.quorate.boot.recovery;

import io.quorate.adapter.rocks.StoreListener;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.exit.StartupException;
import io.quorate.boot.storage.NodeStorage;
import io.quorate.boot.storage.PromotionFile;
import io.quorate.boot.storage.StorageAccess;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.PlacementRules;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.replica.journal.GroupAppend;
import io.quorate.replica.journal.JournalCorruptException;
import io.quorate.replica.standby.PromotionState;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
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

    private final KvdConfig config;
    private final NodeId self;
    private final NodeStorage storage;
    private final Path dataDir;
    private final SurvivorReplicas replicas;
    private final GroupLog first;

    private SoleSurvivor(KvdConfig config, NodeStorage storage, SurvivorReplicas replicas) {
        this.config = config;
        this.self = config.id();
        this.storage = storage;
        this.dataDir = storage.directory().path();
        this.replicas = replicas;
        this.first = replicas.first;
    }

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
        if (ClusterIdResolver.identityOf(given).isEmpty())
            throw SurvivorReplicas.noDataIn(given.node().dataDir());
        KvdConfig config = ClusterIdResolver.resolve(given);
        NodeStorage storage = NodeStorage.open(config, StoreListener.NONE);
        try {
            var replicas = SurvivorReplicas.read(config, storage, StorageAccess.WRITE);
            return new SoleSurvivor(config, storage, replicas).recover(announce);
        } catch (IOException | JournalCorruptException failed) {
            throw new StartupException(
                    "cannot use the data directory: " + StartupException.describe(failed), failed);
        } finally {
            close(storage);
        }
    }

    /** Throws if {@link #recover} would refuse the node whose storage a dry run has opened. */
    public static void check(KvdConfig config, NodeStorage storage)
            throws IOException, JournalCorruptException, StartupException {
        var replicas = SurvivorReplicas.read(config, storage, StorageAccess.DRY_RUN);
        replicas.checkPlacement();
        var _ = new SoleSurvivor(config, storage, replicas).soleMember(storage.promotion());
    }

    private Members soleMember(PromotionState promotion) throws StartupException {
        return SurvivorMembership.soleMember(
                self, first, storage.first().state().epoch(), promotion);
    }

    /** Runs the recovery. Idempotent: skips groups already reduced to this one member. */
    private String recover(Consumer<String> announce) throws IOException, StartupException {
        Members before = first.newestMembers();
        // An earlier run may have ended between its journal write and its promotion file.
        PromotionFile.finishPrepared(dataDir, before);
        PromotionState promotion = PromotionFile.read(dataDir);
        replicas.checkPlacement();
        Members alone = soleMember(promotion);
        Directory directory = storage.roster().directory();
        Map<GroupId, Members> placed = Map.of();
        if (replicas.usesPlacement() && before.ids().size() > 1) {
            alone = before.promoted(List.of(self), alone.epoch());
            placed = SurvivorMembership.placedMemberships(directory, self, alone.epoch());
            directory = PlacementRules.promoted(directory, alone, before.voters().size());
        }
        List<GroupId> affected =
                alone.epoch() > before.epoch()
                        ? SurvivorLosses.allOf(directory)
                        : List.copyOf(endsWithLosses() ? Set.of() : replicas.lost);
        if (replicas.recordsLosses && !affected.isEmpty() && alone.epoch() == before.epoch())
            alone = alone.inEpoch(1 + Math.max(storage.first().state().epoch(), before.epoch()));
        boolean beginsEpoch = alone.epoch() > before.epoch();
        var losses =
                new SurvivorLosses(self, directory, replicas.lastEntries, replicas.lost, affected);

        boolean isFenced = SurvivorMembership.isFenced(self, promotion);
        if (isFenced)
            announce.accept(
                    "%s is fenced, because %s. If you start it while those members run, there are"
                                    .formatted(self, promotion.plan().orElseThrow().whyFenced())
                            + " two clusters");
        if (!affected.isEmpty()) announce.accept(headline(before));
        losses.lines().forEach(line -> announce.accept("  " + line));
        for (String keyspace : replicas.corrupt)
            announce.accept(
                    ("The store of %s is corrupt, and stops again when the scrub finds that."
                                    + " To export its keys, start with --scrub-rate 0")
                            .formatted(keyspace));
        for (var replica : replicas.diverged.entrySet())
            announce.accept(
                    "The diverged store of %s is kept in %s. Delete it when you no longer need it"
                            .formatted(
                                    replica.getValue(),
                                    DivergedStores.keep(dataDir, replica.getKey())));

        List<GroupAppend> appends =
                SurvivorMembership.records(
                        replicas.logs,
                        alone,
                        placed,
                        lostDirectory(),
                        beginsEpoch && replicas.recordsLosses ? commandsOf(losses) : List.of());
        // If this recovery begins a new epoch, make older releases refuse the data directory. They
        // would mistake the new epoch for the promotion of a standby site, or fail on it.
        if (beginsEpoch) storage.directory().raiseFormatToNewest();
        boolean fences = !isFenced && (beginsEpoch || promotion.plan().isPresent());
        if (fences)
            PromotionFile.prepare(dataDir, PromotionState.ofSurvivor(config.node().site(), alone));
        if (!appends.isEmpty()) storage.journal().write(appends);
        if (fences) PromotionFile.finishPrepared(dataDir, alone);
        else PromotionFile.delete(dataDir);
        return describeResult(appends.size(), alone);
    }

    /** The commands by which group 1 records the losses. */
    private List<Bytes> commandsOf(SurvivorLosses losses) {
        List<Command> commands = new ArrayList<>();
        // A ring that had other members may be ahead of this directory, and is left alone.
        if (first.hasHole() && first.newestMembers().ids().size() == 1)
            commands.addAll(losses.ringRecoveries());
        commands.addAll(losses.commands());
        return commands.stream().map(CommandCodec::encode).toList();
    }

    /**
     * The command that brings group 1 up to the directory in the roster. The entries that made it
     * may lie behind a hole, but the node has already created and deleted groups by it.
     */
    private List<Bytes> lostDirectory() {
        Directory stored = storage.roster().directory();
        return first.hasHole() && stored.version() > storage.first().state().directory().version()
                ? List.of(CommandCodec.encode(new Command.AdoptDirectory(stored.encode())))
                : List.of();
    }

    /** Whether the command has run before, and the node has not been started since. */
    private boolean endsWithLosses() {
        List<Entry> tail = first.tail();
        return !tail.isEmpty()
                && tail.getLast().kind() == Entry.Kind.COMMAND
                && CommandCodec.decode(tail.getLast().payload()) instanceof Command.RecordLosses;
    }

    private String headline(Members before) {
        SortedSet<NodeId> others = new TreeSet<>(before.ids());
        others.remove(self);
        return others.isEmpty()
                ? self + " gives up:"
                : "%s removes %s, whose disks may hold more, and gives up:"
                        .formatted(self, NodeId.join(others));
    }

    private String describeResult(int changedGroups, Members alone) {
        if (changedGroups == 0) return self + " is already the only member";
        String stopped =
                replicas.unopened.isEmpty()
                        ? ""
                        : ". The stores of " + replicas.unopened + " are damaged, and stay stopped";
        if (first.hasHole()) return describeHole(alone) + stopped;
        LogId last = first.last();
        String groups = changedGroups > 1 ? " of " + changedGroups + " groups" : "";
        String lacking =
                replicas.notJoined.isEmpty()
                        ? ""
                        : ". It had no vote in " + replicas.notJoined + ", and may lack their keys";
        return ("%s is now the only member%s, and has kept its log up to entry %s of term %s%s."
                        + " Start it as usual, then add new members under new names. It begins"
                        + " epoch %s, whose revisions lie above those of the lost writes")
                .formatted(
                        self, groups, last.index(), last.term(), lacking + stopped, alone.epoch());
    }

    private String describeHole(Members alone) {
        List<String> kept =
                replicas.logs.stream()
                        .map(log ->
                                "group %s up to entry %s"
                                        .formatted(log.group().value(), log.last().index()))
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

    private static void close(NodeStorage storage) throws StartupException {
        try {
            storage.journal().close();
            storage.close();
        } catch (IOException failed) {
            throw new StartupException("cannot close the data directory: " + failed, failed);
        }
    }
}
