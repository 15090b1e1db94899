package io.quorate.boot.inspect;

import io.quorate.adapter.rocks.StoreListener;
import io.quorate.adapter.tls.NodeTls;
import io.quorate.api.inspect.Inspection;
import io.quorate.api.inspect.ObstacleKind;
import io.quorate.boot.config.KvdCommandLine;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.config.KvdVersion;
import io.quorate.boot.exit.StartupException;
import io.quorate.boot.recovery.ClusterIdResolver;
import io.quorate.boot.recovery.SoleSurvivor;
import io.quorate.boot.storage.DataDirectory;
import io.quorate.boot.storage.DataDirectoryException;
import io.quorate.boot.storage.GroupStorage;
import io.quorate.boot.storage.IdentityFile;
import io.quorate.boot.storage.KnownPeers;
import io.quorate.boot.storage.NodeStorage;
import io.quorate.boot.storage.StorageAccess;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Roster;
import io.quorate.core.store.StoreDamagedException;
import io.quorate.replica.journal.JournalCorruptException;
import io.quorate.replica.journal.JournalVersionException;
import io.quorate.wire.CertificateFileException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * {@code kvd --inspect}: finds out whose a data directory is, and whether its node would start. For
 * that it runs the code of a start as a {@linkplain StorageAccess#DRY_RUN dry run}. {@link
 * ReplicaReader} then reads all that it can, also behind the damage at which a start stops.
 */
public final class DirectoryInspector {

    private final KvdConfig given;
    private final boolean namesOwner;
    private final boolean namesCluster;
    private final Path path;
    private final Inspection inspection;
    private final Obstacles obstacles;

    private DirectoryInspector(KvdCommandLine.Action.Inspect wanted) {
        given = wanted.config();
        namesOwner = wanted.namesOwner();
        namesCluster = wanted.namesCluster();
        path = given.node().dataDir();
        inspection = new Inspection(KvdVersion.current(), Instant.now(), path);
        obstacles = new Obstacles(inspection);
    }

    /**
     * Inspects a directory, and changes nothing in it. No node can start in it meanwhile.
     *
     * @throws StartupException if a node uses the directory
     */
    public static Inspection inspect(KvdCommandLine.Action.Inspect wanted) throws StartupException {
        var inspector = new DirectoryInspector(wanted);
        inspector.run();
        return inspector.inspection;
    }

    private void run() throws StartupException {
        if (namesOwner) {
            inspection.configuredNode(given.id());
            checkCertificates();
        }
        if (Files.notExists(path, LinkOption.NOFOLLOW_LINKS)) {
            inspection.markMissing();
        } else {
            try (var _ = DataDirectory.lockToRead(path)) {
                inspectLocked();
            } catch (DataDirectoryException refused) {
                String way = ". Ask the running node with 'kvctl doctor', or stop it first";
                if (refused.kind() == ObstacleKind.IN_USE)
                    throw new StartupException(refused.getMessage() + way, refused);
                obstacles.add(refused);
                return;
            } catch (IOException failed) {
                inspection.obstacle(ObstacleKind.NO_ACCESS, "", StartupException.describe(failed));
            }
        }
        new DiskCheck(path, inspection).run();
    }

    private void checkCertificates() {
        try {
            NodeTls.open(given.tls(), given.certificateOwner()).close();
        } catch (CertificateFileException refused) {
            inspection.obstacle(ObstacleKind.WRONG_FLAGS, "", refused.getMessage());
        }
    }

    private void inspectLocked() throws IOException {
        Optional<IdentityFile> found;
        try {
            found = DataDirectory.ownerOf(path);
        } catch (DataDirectoryException refused) {
            obstacles.add(refused);
            if (!refused.file().isEmpty()) inspection.markHoldsNode();
            if (refused.kind() == ObstacleKind.DAMAGED_FILE)
                new ReplicaReader(
                                namesOwner ? given : given.withoutFirstMembers(),
                                namesOwner,
                                obstacles)
                        .read();
            return;
        }
        if (found.isEmpty()) inspection.markEmpty();
        else inspectNode(found.get());
    }

    private void inspectNode(IdentityFile owner) throws IOException {
        inspection.markHoldsNode();
        inspection.identity(
                IdentityFile.formatIn(path),
                owner.clusterId(),
                owner.node(),
                owner.incarnation(),
                owner.engine());
        KvdConfig resolved = ClusterIdResolver.resolve(given, owner);
        if (!given.isJoining() && resolved.cluster().id() == owner.clusterId())
            inspection.clusterName(given.cluster().name());
        if (given.cluster().restoreFrom().isPresent())
            obstacles.add(DataDirectory.notEmptyForRestore(path));
        KvdConfig known = resolved;
        KvdConfig assumed = resolved;
        try {
            owner.requireOwner(
                    path, resolved.id(), resolved.cluster().id(), resolved.consensus().engine());
        } catch (DataDirectoryException ofAnotherNode) {
            if (namesCluster || (namesOwner && !given.id().equals(owner.node())))
                obstacles.add(ofAnotherNode);
            // Without its own flags, the node's first members are unknown. A start asks only
            // whether the node began alone.
            assumed = given.aloneAs(owner.node(), owner.engine());
            known = assumed.withoutFirstMembers();
            if (obstacles.attempt(() -> !KnownPeers.read(path).isEmpty()).orElse(true))
                assumed = known;
        }
        tryStart(assumed, owner);
        if (canBeSoleSurvivor(assumed, owner)) inspection.markCanBeSoleSurvivor();
        new ReplicaReader(known, true, obstacles).read();
    }

    private void tryStart(KvdConfig config, IdentityFile owner) throws IOException {
        Optional<NodeStorage> opened =
                obstacles.attempt(
                        () -> NodeStorage.dryRun(config, owner, NodeStorage.Purpose.SERVING));
        if (opened.isEmpty()) return;
        NodeStorage storage = opened.get();
        try {
            // A node opens no other replica while it waits for the repair of group 1's store.
            if (storage.first().directories().wasUnopened()) return;
            for (Roster.Assignment replica : storage.roster().of(config.id()).replicas())
                obstacles.attempt(
                        ReplicaReader.storeOf(replica), () -> tryOpen(config, storage, replica));
        } finally {
            close(storage);
        }
    }

    private boolean canBeSoleSurvivor(KvdConfig config, IdentityFile owner) {
        try {
            NodeStorage storage = NodeStorage.dryRun(config, owner, NodeStorage.Purpose.RECOVERY);
            try {
                SoleSurvivor.check(config, storage);
                return true;
            } finally {
                close(storage);
            }
        } catch (IOException
                | JournalCorruptException
                | JournalVersionException
                | StoreDamagedException
                | StartupException refused) {
            return false;
        }
    }

    /** Opens a replica, and returns it closed. */
    private static GroupStorage<?> tryOpen(
            KvdConfig config, NodeStorage storage, Roster.Assignment replica)
            throws IOException, JournalCorruptException {
        var opener =
                new GroupStorage.Opener(
                        config,
                        storage.budgets(),
                        StoreListener.NONE,
                        storage.log(),
                        StorageAccess.DRY_RUN);
        GroupStorage<?> opened =
                switch (replica.location().route()) {
                    case Route.OnRing _ -> opener.ring(replica.location());
                    case Route.InGroup route ->
                            opener.group(replica, route, storage.roster().firstEpoch(route));
                };
        opened.directories().close();
        return opened;
    }

    private static void close(NodeStorage storage) throws IOException {
        try (var _ = storage.journal()) {
            storage.close();
        } finally {
            storage.budgets().stores().stopThreads();
        }
    }
}
