package io.quorate.boot.storage;

import io.quorate.adapter.file.FileStateDisk;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineKind;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * A node's open and locked data directory. It belongs to this node and this cluster, and no other
 * process uses it.
 *
 * <pre>
 *   lock       held while the directory is open
 *   identity   whose it is; written last when the directory is made, so that it proves the rest
 *   peers      the incarnations of the peers that this node met
 *   ties       which journal is its own, and whether the cluster has accepted the node
 *   journal/   the log
 *   store/     the state machine of group 1
 *   roster     the other groups of this node, once there are any
 *   promotion  its part in the promotion of a standby site, once there was one
 *   groups/    their state machines
 * </pre>
 */
public final class DataDirectory implements AutoCloseable {

    private static final String JOURNAL = "journal";
    private static final String STORE = "store";

    /**
     * What a directory may contain before it becomes a data directory. A new ext4 file system has
     * lost+found.
     */
    private static final Set<String> BEFORE_IDENTITY =
            new TreeSet<>(
                    List.of(
                            DirectoryLock.FILE,
                            JOURNAL,
                            STORE,
                            IdentityFile.FILE + ".new",
                            "lost+found"));

    private static final Set<PosixFilePermission> OWNER_ONLY =
            PosixFilePermissions.fromString("rwx------");

    /** The index of the world-writable flag in a permission string such as rwxrwxrwx. */
    private static final int OTHERS_WRITE = 7;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final Path path;
    private final FormatRaiser format;
    private final DirectoryLock lock;
    private final IdentityFile identity;
    private final KnownPeers knownPeers;
    private final List<String> warnings;

    private DataDirectory(
            Path path,
            DirectoryLock lock,
            IdentityFile identity,
            KnownPeers knownPeers,
            List<String> warnings) {
        this.path = path;
        this.format = new FormatRaiser(path);
        this.lock = lock;
        this.identity = identity;
        this.knownPeers = knownPeers;
        this.warnings = List.copyOf(warnings);
    }

    /**
     * Opens a node's directory. Creates it if it is missing or empty.
     *
     * @throws DataDirectoryException if this node must not use it, with the reason
     */
    public static DataDirectory open(Path path, NodeId node, long clusterId, EngineKind engine)
            throws DataDirectoryException {
        try {
            List<String> warnings = new ArrayList<>();
            createIfMissing(path);
            refuseForeign(path);
            DirectoryLock lock = DirectoryLock.acquire(path);
            try {
                restrictToOwner(path, warnings);
                IdentityFile identity = checkOrCreateIdentity(path, node, clusterId, engine);
                KnownPeers peers = KnownPeers.read(path);
                return new DataDirectory(path, lock, identity, peers, warnings);
            } catch (IOException refused) {
                lock.close();
                throw refused;
            }
        } catch (DataDirectoryException refused) {
            throw refused;
        } catch (IOException failed) {
            throw new DataDirectoryException(path, "cannot be read and written: " + failed, failed);
        }
    }

    /** Writes the initial content of a new directory. */
    public interface Initializer {
        void initialize(Path journal, Path store) throws IOException;
    }

    /**
     * Creates a node's directory with initial content. The directory must be empty or missing. If
     * writing the content fails, it is empty again.
     *
     * @param restoreId the name of the initial content
     * @throws DataDirectoryException if it already holds a node's data, or this node must not use
     *     it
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
            restrictToOwner(path, new ArrayList<>());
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
                throw failed;
            }
            new IdentityFile(clusterId, node, newIncarnation(), engine, Optional.of(restoreId))
                    .write(path);
        }
    }

    /**
     * The cluster to which a directory belongs; empty if it holds no node's data yet.
     *
     * @throws DataDirectoryException if its identity cannot be read
     */
    public static OptionalLong clusterId(Path path) throws DataDirectoryException {
        return identity(path)
                .map(identity -> OptionalLong.of(identity.clusterId()))
                .orElse(OptionalLong.empty());
    }

    /**
     * The name of the backup from which a directory's cluster was restored; empty if there was
     * none, or if the directory holds no node's data yet.
     *
     * @throws DataDirectoryException if its identity cannot be read
     */
    public static Optional<Bytes> restoreId(Path path) throws DataDirectoryException {
        return identity(path).flatMap(IdentityFile::restoreId);
    }

    private static Optional<IdentityFile> identity(Path path) throws DataDirectoryException {
        try {
            return IdentityFile.read(path);
        } catch (DataDirectoryException refused) {
            throw refused;
        } catch (IOException failed) {
            throw new DataDirectoryException(path, "cannot be read and written: " + failed, failed);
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
        ChecksummedFile.syncDirectory(parent);
    }

    /** Refuses a directory with unrelated files, such as a mistaken {@code --data-dir /home}. */
    private static void refuseForeign(Path path) throws IOException {
        if (Files.exists(path.resolve(IdentityFile.FILE))) return;
        try (var files = Files.list(path)) {
            Optional<String> foreignFile =
                    files.map(file -> file.getFileName().toString())
                            .filter(name -> !BEFORE_IDENTITY.contains(name))
                            .findAny();
            if (foreignFile.isEmpty()) return;
            throw new DataDirectoryException(
                    path,
                    "holds files such as '"
                            + foreignFile.get()
                            + "' but no '"
                            + IdentityFile.FILE
                            + "', so it belongs to no node; choose an empty or a new directory");
        }
    }

    /**
     * Makes the directory accessible to its owner alone. If that fails, kvd refuses a directory
     * that others can write to.
     */
    private static void restrictToOwner(Path path, List<String> warnings) throws IOException {
        Set<PosixFilePermission> open = EnumSet.copyOf(Files.getPosixFilePermissions(path));
        if (!open.retainAll(OWNER_ONLY)) return;
        String found = PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
        try {
            Files.setPosixFilePermissions(path, OWNER_ONLY);
            warnings.add(
                    "other users could read or change data directory "
                            + path
                            + " ("
                            + found
                            + "); kvd has closed it to them");
        } catch (IOException notOurs) {
            if (found.charAt(OTHERS_WRITE) != 'w') {
                restrictSubdirectories(path);
                warnings.add(
                        "data directory "
                                + path
                                + " is open to others ("
                                + found
                                + ") and belongs to another user, so kvd cannot close it; its"
                                + " contents are closed to others");
                return;
            }
            throw new DataDirectoryException(
                    path,
                    "can be changed by every user (" + found + "), and kvd cannot forbid that",
                    notOurs);
        }
    }

    /**
     * Makes this node's subdirectories owner-only, for when the top directory cannot be. In
     * Kubernetes, a volume's root may belong to root and the pod's group (2775).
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
        if (!identity.node().equals(node)) {
            throw new DataDirectoryException(
                    path, "belongs to node " + identity.node() + ", and this is node " + node);
        }
        if (identity.clusterId() != clusterId) {
            throw new DataDirectoryException(
                    path,
                    String.format(
                            "belongs to cluster %016x, and this is cluster %016x: --initial-cluster"
                                    + " or --cluster-name is not the same as when kvd created the"
                                    + " directory. For members with new addresses, leave both as"
                                    + " they were, and add --moved-to. A node that began alone"
                                    + " without the list needs --initial-cluster"
                                    + " %s=FIRST-PEER-ADDRESS",
                            identity.clusterId(), clusterId, node));
        }
        identity.requireEngine(path, engine);
        for (String part : List.of(JOURNAL, STORE)) {
            if (Files.isDirectory(path.resolve(part))) continue;
            throw new DataDirectoryException(
                    path,
                    "its '"
                            + part
                            + "' is missing, and a node must not take part without the votes that"
                            + " it has given");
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
            throw new DataDirectoryException(
                    path,
                    "holds a '"
                            + part
                            + "' but its '"
                            + IdentityFile.FILE
                            + "' is missing; if a restore was interrupted, empty the directory and"
                            + " restore again");
        }
        ChecksummedFile.syncDirectory(path);
    }

    private static long newIncarnation() {
        long drawn = RANDOM.nextLong();
        return drawn == 0 ? 1 : drawn;
    }

    /** Makes all older releases refuse the directory. */
    public void raiseFormatToNewest() throws IOException {
        IdentityFile.raiseFormat(path, IdentityFile.FORMAT);
    }

    public FormatRaiser format() {
        return format;
    }

    /** The path of the directory. */
    public Path path() {
        return path;
    }

    /** The directory of the journal. */
    public Path journal() {
        return path.resolve(JOURNAL);
    }

    /** The directory of the state machine. */
    public Path store() {
        return path.resolve(STORE);
    }

    /** The random number that identifies the directory. It is never 0. */
    public long incarnation() {
        return identity.incarnation();
    }

    /** The disk ids (incarnations) of the peers that this node has met. */
    public KnownPeers knownPeers() {
        return knownPeers;
    }

    /** Warnings for the operator, one line each. */
    public List<String> warnings() {
        return warnings;
    }

    /** Releases the lock. */
    @Override
    public void close() throws IOException {
        format.close();
        lock.close();
    }
}
