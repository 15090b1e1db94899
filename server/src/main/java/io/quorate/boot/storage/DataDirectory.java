package io.quorate.boot.storage;

import io.quorate.adapter.file.FileDisk;
import io.quorate.adapter.file.FileStateDisk;
import io.quorate.core.Bytes;
import io.quorate.core.CloseGuard;
import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineKind;
import io.quorate.wire.FileFailures;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * A node's open and locked data directory. It belongs to this node and this cluster, and no other
 * process uses it.
 *
 * <pre>
 *   lock       held while the directory is open
 *   identity   its node and cluster; written last, so it proves that the rest was created
 *   peers      the incarnations of the peers that this node met
 *   ties       which journal is its own, and whether the cluster has accepted the node
 *   journal/   the log
 *   store/     the state machine of group 1
 *   roster     the other groups of this node, once there are any
 *   promotion  its part in the promotion of a standby site, once there was one
 *   removed    that the cluster has removed the node, once the node knows it
 *   groups/    their state machines
 * </pre>
 *
 * @param removedInEpoch the content of the file {@code removed}, as read at startup
 * @param warnings for the operator, one line each
 */
public record DataDirectory(
        Path path,
        DirectoryLock lock,
        IdentityFile identity,
        KnownPeers knownPeers,
        OptionalLong removedInEpoch,
        FormatRaiser format,
        List<String> warnings)
        implements AutoCloseable {

    private static final String JOURNAL = "journal";
    private static final String STORE = "store";

    /** The names allowed before the identity file exists. New ext4 file systems have lost+found. */
    private static final Set<String> BEFORE_IDENTITY =
            Set.of(DirectoryLock.FILE, JOURNAL, STORE, IdentityFile.FILE + ".new", "lost+found");

    private static final Set<PosixFilePermission> OWNER_ONLY =
            PosixFilePermissions.fromString("rwx------");

    private static final SecureRandom RANDOM = new SecureRandom();

    /**
     * Opens a node's directory, or creates it if missing or empty. Throws with the reason if this
     * node must not use it.
     */
    public static DataDirectory open(Path path, NodeId node, long clusterId, EngineKind engine)
            throws DataDirectoryException {
        try {
            createIfMissing(path);
            refuseForeign(path);
            DirectoryLock lock = DirectoryLock.acquire(path);
            try (var guard = new CloseGuard(lock::close)) {
                List<String> warnings = restrictToOwner(path).stream().toList();
                IdentityFile identity = checkOrCreateIdentity(path, node, clusterId, engine);
                KnownPeers peers = KnownPeers.read(path);
                OptionalLong removed = RemovalFile.read(path);
                var format = new FormatRaiser(path);
                return guard.keep(
                        new DataDirectory(path, lock, identity, peers, removed, format, warnings));
            }
        } catch (IOException failed) {
            throw refusal(path, failed);
        }
    }

    private static DataDirectoryException refusal(Path path, IOException failed) {
        if (failed instanceof DataDirectoryException refused) return refused;
        return new DataDirectoryException(
                path, "cannot be read and written: " + FileFailures.message(failed), failed);
    }

    /** Writes the initial content of a new directory. */
    public interface Initializer {
        void initialize(Path journal, Path store) throws IOException;
    }

    /**
     * Creates a node's directory with initial content. The directory must be empty or missing. If
     * writing the content fails, the directory is left empty.
     *
     * @param restoreId the id of the backup that the content comes from
     * @throws DataDirectoryException if the directory already holds a node's data, or this node
     *     must not use the directory
     * @throws IOException if writing the content fails
     */
    public static void createWithContent(
            Path path,
            NodeId node,
            long clusterId,
            EngineKind engine,
            Bytes restoreId,
            Initializer initializer)
            throws IOException {
        createIfMissing(path);
        refuseForeign(path);
        try (var _ = DirectoryLock.acquire(path)) {
            restrictToOwner(path);
            if (IdentityFile.read(path).isPresent()) {
                throw new DataDirectoryException(
                        path,
                        "already holds a node's data, and a restored node needs an empty directory;"
                                + " to start the existing node, leave out --restore-from");
            }
            createSubdirectories(path);
            try {
                initializer.initialize(path.resolve(JOURNAL), path.resolve(STORE));
            } catch (IOException failed) {
                var parts = FileStateDisk.open(path);
                for (String part : List.of(JOURNAL, STORE, RosterFile.GROUPS, RosterFile.FILE)) {
                    parts.deleteDirectory(part);
                }
                Files.deleteIfExists(path.resolve(DirectoryLock.FILE));
                throw failed;
            }
            new IdentityFile(clusterId, node, newIncarnation(), engine, Optional.of(restoreId))
                    .write(path);
        }
    }

    /** Reads a directory's identity without opening it; empty if it holds no node's data yet. */
    public static Optional<IdentityFile> identityOf(Path path) throws DataDirectoryException {
        try {
            return IdentityFile.read(path);
        } catch (IOException failed) {
            throw refusal(path, failed);
        }
    }

    private static void createIfMissing(Path path) throws IOException {
        if (Files.isDirectory(path)) return;
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            throw new DataDirectoryException(path, "is not a directory");
        }
        Path parent = path.toAbsolutePath().getParent();
        createIfMissing(parent);
        Files.createDirectory(path, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
        FileDisk.fsync(parent);
    }

    /** Refuses a directory with unrelated files, such as a mistaken {@code --data-dir /home}. */
    private static void refuseForeign(Path path) throws IOException {
        if (Files.exists(path.resolve(IdentityFile.FILE))) return;
        try (var files = Files.newDirectoryStream(path)) {
            for (Path file : files) {
                if (BEFORE_IDENTITY.contains(file.getFileName().toString())) continue;
                String why =
                        ("holds files such as '%s' but no '%s', so it belongs to no node; choose an"
                                        + " empty or a new directory")
                                .formatted(file.getFileName(), IdentityFile.FILE);
                throw new DataDirectoryException(path, why);
            }
        }
    }

    /**
     * Makes the directory accessible only to its owner. Returns a warning if the directory was open
     * to others. Throws if the permissions cannot be changed and every user can write to the
     * directory.
     */
    private static Optional<String> restrictToOwner(Path path) throws IOException {
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(path);
        if (OWNER_ONLY.containsAll(permissions)) return Optional.empty();
        String found = PosixFilePermissions.toString(permissions);
        try {
            Files.setPosixFilePermissions(path, OWNER_ONLY);
            return Optional.of(
                    ("other users could read or change data directory %s (%s); kvd has closed it to"
                                    + " them")
                            .formatted(path, found));
        } catch (IOException notOurs) {
            if (permissions.contains(PosixFilePermission.OTHERS_WRITE)) {
                String why =
                        "can be changed by every user (" + found + "), and kvd cannot forbid that";
                throw new DataDirectoryException(path, why, notOurs);
            }
            restrictSubdirectories(path);
            return Optional.of(
                    ("data directory %s is open to others (%s) and belongs to another user, so kvd"
                                    + " cannot close it; its contents are closed to others")
                            .formatted(path, found));
        }
    }

    /**
     * Makes the subdirectories owner-only. Used if the data directory's own mode cannot be changed,
     * as on a Kubernetes volume that belongs to root and the pod's group (mode 2775).
     */
    private static void restrictSubdirectories(Path path) throws IOException {
        try (var parts = Files.newDirectoryStream(path, Files::isDirectory)) {
            for (Path part : parts) {
                try {
                    Files.setPosixFilePermissions(part, OWNER_ONLY);
                } catch (FileSystemException notOwned) {
                    continue; // such as lost+found
                }
            }
        }
    }

    private static IdentityFile checkOrCreateIdentity(
            Path path, NodeId node, long clusterId, EngineKind engine) throws IOException {
        Optional<IdentityFile> found = IdentityFile.read(path);
        if (found.isEmpty()) {
            createSubdirectories(path);
            var identity =
                    new IdentityFile(clusterId, node, newIncarnation(), engine, Optional.empty());
            identity.write(path);
            return identity;
        }
        IdentityFile identity = found.get();
        identity.requireOwner(path, node, clusterId, engine);
        for (String part : List.of(JOURNAL, STORE)) {
            if (Files.isDirectory(path.resolve(part))) continue;
            String why =
                    ("its '%s' is missing, and a node must not take part without the votes that it"
                                    + " has given")
                            .formatted(part);
            throw new DataDirectoryException(path, why);
        }
        return identity;
    }

    /** Creates the parts of a data directory except its identity, which is written last. */
    private static void createSubdirectories(Path path) throws IOException {
        for (String part : List.of(JOURNAL, STORE)) {
            Path directory = path.resolve(part);
            if (!Files.isDirectory(directory)) {
                Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
            }
            try (var files = Files.list(directory)) {
                if (files.findAny().isEmpty()) continue;
            }
            String why =
                    ("holds a '%s' but its '%s' is missing; if a restore was interrupted, empty the"
                                    + " directory and restore again")
                            .formatted(part, IdentityFile.FILE);
            throw new DataDirectoryException(path, why);
        }
        FileDisk.fsync(path);
    }

    private static long newIncarnation() {
        long drawn = RANDOM.nextLong();
        return drawn == 0 ? 1 : drawn;
    }

    /** Raises the format in the identity file, so that all older releases refuse the directory. */
    public void raiseFormatToNewest() throws IOException {
        IdentityFile.raiseFormat(path, IdentityFile.FORMAT);
    }

    public Path journal() {
        return path.resolve(JOURNAL);
    }

    /** The directory of group 1's state machine. */
    public Path store() {
        return path.resolve(STORE);
    }

    /** The random number that identifies the directory. It is never 0. */
    public long incarnation() {
        return identity.incarnation();
    }

    @Override
    public void close() throws IOException {
        format.close();
        lock.close();
    }
}
