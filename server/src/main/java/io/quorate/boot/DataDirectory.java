package io.quorate.boot;

import io.quorate.adapter.file.FileStates;
import io.quorate.boot.DataDirectoryRefused.Reason;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineKind;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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
 * A node's open and locked data directory. It belongs to this node and this cluster, and no other process uses it.
 *
 * <pre>
 *   lock       held while the directory is open
 *   identity   whose it is; written last when the directory is made, so that it proves the rest
 *   peers      the incarnations of the peers that this node met
 *   ties       which journal is its own, and whether the cluster has accepted the node
 *   journal/   the log
 *   store/     the state machine of group 1
 *   roster     the other groups of this node, once there are any
 *   groups/    their state machines
 * </pre>
 */
public final class DataDirectory implements AutoCloseable {

    private static final String LOCK = "lock";
    private static final String JOURNAL = "journal";
    private static final String STORE = "store";

    /**
     * What a directory may contain before it becomes a data directory. A new ext4 file system has
     * lost+found.
     */
    private static final Set<String> BEFORE_IDENTITY =
            new TreeSet<>(List.of(LOCK, JOURNAL, STORE, Identity.FILE + ".new", "lost+found"));

    private static final Set<PosixFilePermission> OWNER_ALONE =
            PosixFilePermissions.fromString("rwx------");

    /** The position of the others' write permission in rwxrwxrwx. */
    private static final int OTHERS_WRITE = 7;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final Path path;
    private final FileChannel lockFile;
    private final Identity identity;
    private final KnownPeers knownPeers;
    private final List<String> warnings;

    private DataDirectory(
            Path path,
            FileChannel lockFile,
            Identity identity,
            KnownPeers knownPeers,
            List<String> warnings) {
        this.path = path;
        this.lockFile = lockFile;
        this.identity = identity;
        this.knownPeers = knownPeers;
        this.warnings = List.copyOf(warnings);
    }

    /**
     * Opens a node's directory. Creates it if it is missing or empty.
     *
     * @throws DataDirectoryRefused if this node must not use it, with the reason
     */
    public static DataDirectory open(Path path, NodeId node, long clusterId, EngineKind engine)
            throws DataDirectoryRefused {
        try {
            List<String> warnings = new ArrayList<>();
            make(path);
            refuseForeign(path);
            FileChannel lockFile = lock(path);
            try {
                closeToOthers(path, warnings);
                Identity identity = identify(path, node, clusterId, engine);
                KnownPeers peers = KnownPeers.read(path);
                return new DataDirectory(path, lockFile, identity, peers, warnings);
            } catch (IOException refused) {
                lockFile.close();
                throw refused;
            }
        } catch (DataDirectoryRefused refused) {
            throw refused;
        } catch (IOException failed) {
            throw new DataDirectoryRefused(
                    Reason.NOT_WRITABLE, path, "cannot be read and written: " + failed, failed);
        }
    }

    /** Writes the initial content of a new directory. */
    interface Filling {
        void fill(Path journal, Path store) throws IOException;
    }

    /**
     * Creates a node's directory with initial content. The directory must be empty or missing. If writing the content fails, it is empty again.
     *
     * @param beginning the name of the initial content
     * @throws DataDirectoryRefused if it already holds a node's data, or this node must not use it
     * @throws IOException if writing the content fails
     */
    static void makeFilled(
            Path path,
            NodeId node,
            long clusterId,
            EngineKind engine,
            Bytes beginning,
            Filling filling)
            throws IOException {
        make(path);
        refuseForeign(path);
        try (FileChannel _ = lock(path)) {
            closeToOthers(path, new ArrayList<>());
            if (Identity.read(path).isPresent()) {
                throw new DataDirectoryRefused(
                        Reason.IN_USE,
                        path,
                        "already holds a node's data, and a restored node needs an empty directory;"
                                + " to start the existing node, leave out --restore-from");
            }
            makeParts(path);
            try {
                filling.fill(path.resolve(JOURNAL), path.resolve(STORE));
            } catch (IOException failed) {
                var parts = FileStates.open(path);
                for (String part : List.of(JOURNAL, STORE, Roster.GROUPS, Roster.FILE)) {
                    parts.deleteDirectory(part);
                }
                throw failed;
            }
            new Identity(clusterId, node, drawIncarnation(), engine, Optional.of(beginning))
                    .write(path);
        }
    }

    /**
     * The cluster to which a directory belongs; empty if it holds no node's data yet.
     *
     * @throws DataDirectoryRefused if its identity cannot be read
     */
    public static OptionalLong clusterId(Path path) throws DataDirectoryRefused {
        return identity(path)
                .map(identity -> OptionalLong.of(identity.clusterId()))
                .orElse(OptionalLong.empty());
    }

    /**
     * The name of the backup from which a directory's cluster was restored; empty if there was
     * none, or if the directory holds no node's data yet.
     *
     * @throws DataDirectoryRefused if its identity cannot be read
     */
    static Optional<Bytes> restored(Path path) throws DataDirectoryRefused {
        return identity(path).flatMap(Identity::restored);
    }

    private static Optional<Identity> identity(Path path) throws DataDirectoryRefused {
        try {
            return Identity.read(path);
        } catch (DataDirectoryRefused refused) {
            throw refused;
        } catch (IOException failed) {
            throw new DataDirectoryRefused(
                    Reason.NOT_WRITABLE, path, "cannot be read and written: " + failed, failed);
        }
    }

    private static void make(Path path) throws IOException {
        if (Files.isDirectory(path)) return;
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            throw new DataDirectoryRefused(Reason.NOT_A_DIRECTORY, path, "is not a directory");
        }
        Path parent = path.toAbsolutePath().getParent();
        make(parent);
        Files.createDirectory(path, PosixFilePermissions.asFileAttribute(OWNER_ALONE));
        SealedFile.syncDirectory(parent);
    }

    /** A mistake such as {@code --data-dir /home} must not change the files there. */
    private static void refuseForeign(Path path) throws IOException {
        if (Files.exists(path.resolve(Identity.FILE))) return;
        try (var files = Files.list(path)) {
            Optional<String> stranger =
                    files.map(file -> file.getFileName().toString())
                            .filter(name -> !BEFORE_IDENTITY.contains(name))
                            .findAny();
            if (stranger.isEmpty()) return;
            throw new DataDirectoryRefused(
                    Reason.FOREIGN,
                    path,
                    "holds files such as '"
                            + stranger.get()
                            + "' but no '"
                            + Identity.FILE
                            + "', so it belongs to no node; choose an empty or a new directory");
        }
    }

    private static FileChannel lock(Path path) throws IOException {
        FileChannel channel =
                FileChannel.open(
                        path.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException heldByThisProcess) {
            lock = null;
        }
        if (lock != null) return channel;
        channel.close();
        throw new DataDirectoryRefused(Reason.LOCKED, path, "is in use by another kvd");
    }

    /**
     * Makes the directory accessible to its owner alone. If that fails, kvd refuses a directory
     * that others can write to.
     */
    private static void closeToOthers(Path path, List<String> warnings) throws IOException {
        Set<PosixFilePermission> open = EnumSet.copyOf(Files.getPosixFilePermissions(path));
        if (!open.retainAll(OWNER_ALONE)) return;
        String found = PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
        try {
            Files.setPosixFilePermissions(path, OWNER_ALONE);
            warnings.add(
                    "other users could read or change data directory "
                            + path
                            + " ("
                            + found
                            + "); kvd has closed it to them");
        } catch (IOException notOurs) {
            if (found.charAt(OTHERS_WRITE) != 'w') {
                closeParts(path);
                warnings.add(
                        "data directory "
                                + path
                                + " is open to others ("
                                + found
                                + ") and belongs to another user, so kvd cannot close it; its"
                                + " contents are closed to others");
                return;
            }
            throw new DataDirectoryRefused(
                    Reason.EXPOSED,
                    path,
                    "can be changed by every user (" + found + "), and kvd cannot forbid that",
                    notOurs);
        }
    }

    /**
     * In Kubernetes, the root of a volume may belong to root and the pod's group (2775). Then this restricts each directory inside it that belongs to this node.
     */
    private static void closeParts(Path path) throws IOException {
        try (var parts = Files.newDirectoryStream(path, Files::isDirectory)) {
            for (Path part : parts) {
                try {
                    Files.setPosixFilePermissions(part, OWNER_ALONE);
                } catch (FileSystemException anothers) {
                    continue; // such as lost+found
                }
            }
        }
    }

    private static Identity identify(Path path, NodeId node, long clusterId, EngineKind engine)
            throws IOException {
        Optional<Identity> found = Identity.read(path);
        if (found.isEmpty()) {
            makeParts(path);
            var identity =
                    new Identity(clusterId, node, drawIncarnation(), engine, Optional.empty());
            identity.write(path);
            return identity;
        }
        Identity identity = found.get();
        if (!identity.node().equals(node)) {
            throw new DataDirectoryRefused(
                    Reason.ANOTHER_NODE,
                    path,
                    "belongs to node " + identity.node() + ", and this is node " + node);
        }
        if (identity.clusterId() != clusterId) {
            throw new DataDirectoryRefused(
                    Reason.ANOTHER_CLUSTER,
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
            throw new DataDirectoryRefused(
                    Reason.DAMAGED,
                    path,
                    "its '"
                            + part
                            + "' is missing, and a node must not take part without the votes that"
                            + " it has given");
        }
        return identity;
    }

    /** Creates the parts of a data directory except its identity, which is written last. */
    private static void makeParts(Path path) throws IOException {
        for (String part : List.of(JOURNAL, STORE)) {
            Path directory = path.resolve(part);
            if (!Files.isDirectory(directory)) {
                Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(OWNER_ALONE));
            }
            try (var files = Files.list(directory)) {
                if (files.findAny().isEmpty()) continue;
            }
            throw new DataDirectoryRefused(
                    Reason.DAMAGED,
                    path,
                    "holds a '"
                            + part
                            + "' but its '"
                            + Identity.FILE
                            + "' is missing; if a restore was interrupted, empty the directory and"
                            + " restore again");
        }
        SealedFile.syncDirectory(path);
    }

    private static long drawIncarnation() {
        long drawn = RANDOM.nextLong();
        return drawn == 0 ? 1 : drawn;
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

    /** The data directories of the peers that this node has met. */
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
        lockFile.close();
    }
}
