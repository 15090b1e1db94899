package io.quorate.boot.storage;

import io.quorate.boot.storage.ChecksummedFile.Content;
import io.quorate.core.NodeId;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Durably remembers the disk id (incarnation) of each peer that this node has ever met. A peer with
 * another id has lost its disk, and with it its votes, so it must not take part.
 *
 * <p>Safe to share between threads; {@link #record} blocks on the disk.
 */
public final class KnownPeers {

    /** The most peers that are remembered. A cluster has far fewer in its lifetime. */
    public static final int PEERS_MAX = 1_024;

    private static final String FILE = "peers";
    private static final Pattern LINE = Pattern.compile("(\\S+) ([0-9a-f]{16})");

    private final Path file;
    private final Map<NodeId, Long> incarnations;

    private KnownPeers(Path file, Map<NodeId, Long> incarnations) {
        this.file = file;
        this.incarnations = incarnations;
    }

    static KnownPeers read(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        Map<NodeId, Long> incarnations = new TreeMap<>();
        switch (ChecksummedFile.read(file)) {
            case Content.Missing _ -> {}
            case Content.Corrupt _ -> throw corrupt(directory);
            case Content.Valid valid -> {
                for (String line : valid.text().lines().toList()) {
                    Matcher parts = LINE.matcher(line);
                    if (!parts.matches() || !NodeId.isValid(parts.group(1))) {
                        throw corrupt(directory);
                    }
                    incarnations.put(
                            new NodeId(parts.group(1)), Long.parseUnsignedLong(parts.group(2), 16));
                }
            }
        }
        return new KnownPeers(file, incarnations);
    }

    private static String line(NodeId peer, long incarnation) {
        return String.format(Locale.ROOT, "%s %016x\n", peer, incarnation);
    }

    private static DataDirectoryException corrupt(Path directory) {
        return new DataDirectoryException(
                directory,
                "its file '"
                        + FILE
                        + "' is damaged, and without it this node cannot notice a member that has"
                        + " lost its disk");
    }

    /** Whether this node has never met a peer. */
    public synchronized boolean isEmpty() {
        return incarnations.isEmpty();
    }

    /** The disk id that a peer had when it was first met; empty if the peer is unknown. */
    public synchronized OptionalLong incarnationOf(NodeId peer) {
        Long incarnation = incarnations.get(peer);
        return incarnation == null ? OptionalLong.empty() : OptionalLong.of(incarnation);
    }

    /**
     * Checks a peer's disk id at its handshake, and durably records that of a new peer.
     *
     * @return the recorded id if this one differs
     * @throws UncheckedIOException if a new peer could not be written
     */
    public Optional<Long> register(NodeId peer, long incarnation) {
        OptionalLong before = incarnationOf(peer);
        if (before.isPresent()) {
            long met = before.getAsLong();
            return met == incarnation ? Optional.empty() : Optional.of(met);
        }
        try {
            record(peer, incarnation);
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot remember peer " + peer, e);
        }
    }

    /**
     * Remembers a peer durably. When this returns, a power cut cannot undo it. Does nothing if the
     * peer is known with the same data directory.
     *
     * @throws IOException if it could not be written; the peer is then still unknown
     * @throws IllegalArgumentException if the peer is known with another data directory
     * @throws IllegalStateException if {@link #PEERS_MAX} peers are known
     */
    public synchronized void record(NodeId peer, long incarnation) throws IOException {
        Long known = incarnations.get(peer);
        if (known != null && known == incarnation) return;
        if (known != null) {
            throw new IllegalArgumentException(
                    String.format(
                            "%s is known in incarnation %016x, not %016x",
                            peer, known, incarnation));
        }
        if (incarnations.size() >= PEERS_MAX) {
            throw new IllegalStateException("more than " + PEERS_MAX + " peers");
        }
        Map<NodeId, Long> next = new TreeMap<>(incarnations);
        next.put(peer, incarnation);
        var text = new StringBuilder();
        next.forEach((id, drawn) -> text.append(line(id, drawn)));
        ChecksummedFile.write(file, text.toString());
        incarnations.put(peer, incarnation);
    }
}
