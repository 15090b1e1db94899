package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.directory.LostGroups;
import io.quorate.core.directory.PlacementRules;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.store.Store;

import java.util.List;
import java.util.OptionalInt;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * Stores the {@link Directory}, in which group 1 lists all other groups and rings. The directory is
 * one row in META. The row exists once a member has a zone, or a keyspace lives outside group 1.
 * Keyspaces outside group 1 are also listed in group 1's {@link KeyspaceTable}, without their data,
 * so that keyspace names and numbers stay unique.
 */
public final class DirectoryTable extends SingleRowTable<Directory> {

    public static final Bytes KEY = Bytes.utf8("g");

    private final KeyspaceTable keyspaces;
    private final RevisionMarkTable marks;
    private final LineageTable lineage;
    private final ClusterVersionTable version;
    private final long epoch;

    public DirectoryTable(
            Store store,
            IncrementalDigest digest,
            KeyspaceTable keyspaces,
            RevisionMarkTable marks,
            LineageTable lineage,
            ClusterVersionTable version) {
        super(store, digest, KEY, Directory::decode, Directory::encode, Directory.EMPTY);
        this.keyspaces = keyspaces;
        this.marks = marks;
        this.lineage = lineage;
        this.version = version;
        this.epoch = RowLayout.epoch(store);
    }

    public Outcome create(Command.CreateRoutedKeyspace command, LongSupplier nextRevision) {
        OptionalInt limit = now().limitFor(command.route());
        if (limit.isPresent() && !keyspaces.isTaken(command.keyspace().name()))
            return new Outcome.Refused(new Rejection.TooManyGroups(limit.getAsInt()));
        Outcome outcome = keyspaces.create(command.keyspace(), nextRevision);
        if (outcome instanceof Outcome.OfKeyspace created) {
            Route route =
                    command.route() instanceof Route.InGroup group
                            ? group.withFirstRevision(reserve(created, group))
                            : command.route();
            set(now().with(created.keyspace(), route));
        }
        return outcome;
    }

    /** Creates all partitions of a keyspace, or none. */
    public Outcome create(Command.CreatePartitionedKeyspace command, LongSupplier nextRevision) {
        if (!now().hasRoomFor(command.groups().size())
                && !keyspaces.isTaken(command.keyspace().name()))
            return new Outcome.Refused(
                    new Rejection.TooManyGroups(Directory.CLUSTER_LOCATIONS_MAX));
        Outcome outcome = keyspaces.create(command.keyspace(), nextRevision);
        if (outcome instanceof Outcome.OfKeyspace created) {
            long first = reserve(created, command.groups().getFirst());
            List<Route.InGroup> groups =
                    command.groups().stream().map(its -> its.withFirstRevision(first)).toList();
            set(now().withPartitions(created.keyspace(), command.depth(), groups));
        }
        return outcome;
    }

    /**
     * Chooses the first revision of a new keyspace's groups, and raises the mark of its name. A
     * loaded keyspace may take over the clients of any other, so it begins above the whole cluster.
     * So does each keyspace after a restore or a failover, which may have lost one of the same
     * name.
     */
    private long reserve(Outcome.OfKeyspace created, Route.InGroup asked) {
        if (asked.firstRevision() == 0) return 0;
        String name = created.keyspace().name();
        long mark = marks.of(name);
        if (asked.load().isPresent() || epoch > 0)
            mark = Math.max(mark, marks.highest(created.revision()));
        if (mark == 0) return 0;
        if (asked.firstRevision() > mark) marks.raiseCluster(asked.firstRevision());
        long first = Math.max(mark + 1, asked.firstRevision());
        marks.record(
                name,
                asked.load()
                        .map(load -> Math.max(first, load.base()) + RevisionMarkTable.MARGIN)
                        .orElse(first));
        return first;
    }

    /** Alters a quorum keyspace, and its directory entry, where its replicas read its limits. */
    public Outcome alter(Command.AlterRing command, LongSupplier nextRevision) {
        Outcome outcome = keyspaces.alter(command.keyspace(), nextRevision);
        if (outcome instanceof Outcome.OfKeyspace altered)
            set(now().altered(altered.keyspace(), command.target()));
        return outcome;
    }

    /**
     * Takes over a newer directory, and deletes and lists keyspaces to match it. The revision
     * stays, because the lost entries have used the next ones.
     */
    public Outcome adopt(Command.AdoptDirectory command, Members cluster, long revision) {
        Directory newer = Directory.decode(command.directory());
        if (newer.version() <= now().version()) return new Outcome.Nothing();
        for (KeyspaceLocation old : now().locations()) {
            int id = old.keyspace().id();
            if (newer.locations().stream().noneMatch(its -> its.keyspace().id() == id))
                delete(new Command.DeleteKeyspace(id), cluster, revision, () -> revision);
        }
        for (KeyspaceLocation location : newer.locations())
            keyspaces.adopt(whole(newer.allOf(location)), revision);
        set(newer);
        return new Outcome.Nothing();
    }

    /** A keyspace as group 1 lists it. Each of its partitions has only a share of its limits. */
    private static Keyspace whole(List<KeyspaceLocation> parts) {
        List<KeyspaceLimits> shares = parts.stream().map(its -> its.keyspace().limits()).toList();
        return parts.getFirst()
                .keyspace()
                .with(
                        new KeyspaceLimits(
                                shares.stream().mapToLong(KeyspaceLimits::keysMax).sum(),
                                shares.stream().mapToLong(KeyspaceLimits::bytesMax).sum(),
                                shares.getFirst().valueBytesMax(),
                                shares.stream().mapToLong(KeyspaceLimits::historyBytesMax).sum()));
    }

    /** Changes the keyspace directory, without raising the revision or returning a result. */
    public Outcome update(UnaryOperator<Directory> change) {
        set(change.apply(now()));
        return new Outcome.Nothing();
    }

    /** Changes where groups live. {@code revision} is the present one of group 1. */
    public Outcome changePlacement(PlacementChange change, Members cluster, long revision) {
        setWithLosses(PlacementRules.apply(change, now(), cluster), revision);
        return new Outcome.Nothing();
    }

    /** Replaces the directory, and begins a new history if the new one records a lost group. */
    private void setWithLosses(Directory next, long revision) {
        if (!next.placement().losses().equals(now().placement().losses()))
            lineage.beginAfterLoss(revision);
        set(next);
    }

    /** Marks the name of a keyspace that group 1 deletes at this revision. */
    private void leaveMark(String name, long revision) {
        boolean hasOwnGroup = now().named(name).flatMap(KeyspaceLocation::engine).isPresent();
        marks.raise(name, hasOwnGroup ? RevisionMarkTable.MARGIN : revision);
    }

    /**
     * Deletes a keyspace. If it has a dedicated group or ring, removes that from the directory.
     *
     * @param revision the present revision
     */
    public Outcome delete(
            Command.DeleteKeyspace command,
            Members cluster,
            long revision,
            LongSupplier nextRevision) {
        if (marks.areKept())
            keyspaces
                    .live(command.keyspace())
                    .ifPresent(its -> leaveMark(its.name(), revision + 1));
        if (version.now() >= ClusterVersion.WITH_SAFE_RECOVERY)
            setWithLosses(LostGroups.beforeDeletion(now(), command.keyspace(), cluster), revision);
        set(now().without(command.keyspace()));
        return keyspaces.delete(command, nextRevision);
    }
}
