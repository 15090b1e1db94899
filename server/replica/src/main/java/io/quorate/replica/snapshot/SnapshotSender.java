package io.quorate.replica.snapshot;

import io.quorate.core.Alarm;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.engine.LogId;
import io.quorate.replica.snapshot.SnapshotMessage.ChunkRequest;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Sends snapshots to members that lag too far to catch up from the log, like Raft's
 * InstallSnapshot. The sender takes a snapshot and offers it until the member responds. Then it
 * sends the chunks that the member requests, at a bounded rate. One snapshot serves all members
 * that need one, as long as the journal still has all entries after that snapshot.
 */
public final class SnapshotSender {

    public interface Owner {

        /** Sends a message, which may be lost. */
        void send(NodeId to, SnapshotMessage message);

        /**
         * A snapshot transfer has ended. {@code base} is the last entry that the receiver now has;
         * empty on failure.
         */
        void ended(NodeId to, Optional<LogId> base);

        /**
         * The last log index that the journal has dropped. A snapshot that ends before it is
         * useless, because the entries that follow the snapshot are gone.
         */
        long releasedIndex();

        /** The index that a snapshot taken now would have; empty if the state must not be sent. */
        OptionalLong sendableIndex();

        /** Whether two members are in the same remote site. */
        boolean areFarTogether(NodeId one, NodeId other);

        void event(SnapshotEvent event);
    }

    private static final class Transfer {
        final long beganNanos;
        final ArrayDeque<ChunkRequest> requests = new ArrayDeque<>();
        long lastContactNanos;
        long offeredNanos;
        long bytesSent;

        Transfer(long nowNanos) {
            beganNanos = nowNanos;
            lastContactNanos = nowNanos;
            offeredNanos = nowNanos;
        }
    }

    private record ChunkRead(NodeId to, ChunkRequest request, long begunNanos) {}

    private record Current(Bytes id, Manifest manifest) {}

    private static final String CORRUPT = "this node's data is wrong";

    private final SnapshotPort snapshots;
    private final Owner owner;
    private final SnapshotLimits limits;
    private final ByteRateLimiter rate;
    private final TreeMap<NodeId, Transfer> transfers = new TreeMap<>();
    private final TreeSet<NodeId> denied = new TreeSet<>();
    private final Map<Long, ChunkRead> chunkReads = new LinkedHashMap<>();

    private Optional<Current> current = Optional.empty();
    private boolean isTaking;
    private boolean hasTakingFailed;

    /** Whether the state was found corrupt while the current snapshot was being taken. */
    private boolean isTakingCorrupt;

    private long takenFromIndex;
    private long lastUsedNanos;
    private long lastNanos;
    private long lastTicket;
    private long lastBytes;
    private Optional<NodeId> lastServed = Optional.empty();

    public SnapshotSender(
            SnapshotPort snapshots, Owner owner, SnapshotLimits limits, ByteRateLimiter rate) {
        this.snapshots = snapshots;
        this.owner = owner;
        this.limits = limits;
        this.rate = rate;
    }

    /**
     * Starts sending a snapshot to a member, unless a transfer to that member is already running.
     * The snapshot must be newer than {@code afterIndex}. This node must already have applied that
     * index.
     */
    public void begin(long nowNanos, NodeId to, long afterIndex) {
        if (transfers.containsKey(to)) return;
        if (transfers.isEmpty()) rate.begin(nowNanos);
        var transfer = new Transfer(nowNanos);
        transfers.put(to, transfer);
        lastUsedNanos = nowNanos;
        if (current.isPresent() && !isCurrentUsable(afterIndex)) release();
        if (current.isPresent()) {
            beginOffering(nowNanos, to, transfer, current.get().manifest());
        } else if (!isTaking) {
            take();
        }
    }

    private void take() {
        isTaking = true;
        isTakingCorrupt = false;
        takenFromIndex = owner.sendableIndex().orElse(Long.MAX_VALUE);
        snapshots.take();
    }

    /**
     * Denies a member a snapshot, because this node's state may be corrupt. The next tick reports
     * the transfer as failed, and the member may ask again.
     */
    public void deny(NodeId to) {
        denied.add(to);
    }

    private boolean isCurrentUsable(long afterIndex) {
        long index = current.get().manifest().applied().index();
        return index >= owner.releasedIndex() && index > afterIndex;
    }

    /** Aborts all transfers, because this node's state is corrupt. */
    public void stop() {
        isTakingCorrupt = isTaking;
        release();
        stop(_ -> true, CORRUPT);
    }

    public void stop(Predicate<NodeId> shouldStop, String why) {
        for (NodeId to : List.copyOf(transfers.keySet())) {
            if (shouldStop.test(to)) end(to, why);
        }
    }

    private void release() {
        current.ifPresent(gone -> snapshots.release(gone.id()));
        current = Optional.empty();
    }

    /** Offers a new snapshot to the waiting members, or fails their transfers if none was taken. */
    public void taken(long nowNanos, Optional<Manifest> manifest) {
        isTaking = false;
        hasTakingFailed = manifest.isEmpty();
        if (isTakingCorrupt) {
            manifest.ifPresent(corrupt -> snapshots.release(corrupt.id()));
            isTakingCorrupt = false;
            if (!transfers.isEmpty()) take();
            return;
        }
        if (manifest.isEmpty()) {
            owner.event(new SnapshotEvent.NotTaken());
            stop(_ -> true, "this node could not take a snapshot");
            return;
        }
        Manifest of = manifest.get();
        current = Optional.of(new Current(of.id(), of));
        lastBytes = of.bytes();
        owner.event(new SnapshotEvent.Taken(of.applied().index(), of.bytes(), of.files().size()));
        transfers.forEach((to, transfer) -> beginOffering(nowNanos, to, transfer, of));
    }

    private void beginOffering(long nowNanos, NodeId to, Transfer transfer, Manifest manifest) {
        transfer.lastContactNanos = nowNanos;
        offer(nowNanos, to, transfer, manifest);
        long index = manifest.applied().index();
        owner.event(new SnapshotEvent.SendingBegan(to, index, manifest.bytes()));
    }

    /**
     * Offers a member the snapshot, unless this node's disk hangs. This node could then send no
     * chunks, and its offers would keep the receiver from switching to another sender.
     */
    private void offer(long nowNanos, NodeId to, Transfer transfer, Manifest manifest) {
        if (chunkReads.values().stream()
                .anyMatch(read -> nowNanos - read.begunNanos >= limits.stallNanos())) return;
        transfer.offeredNanos = nowNanos;
        if (isQueued(to)) transfer.lastContactNanos = nowNanos;
        else owner.send(to, new SnapshotMessage.Offer(manifest));
    }

    /**
     * Whether {@code to} must wait because a node in the same remote site began to receive the
     * snapshot earlier. After the wait, {@code to} can fetch the snapshot from that nearby node.
     */
    private boolean isQueued(NodeId to) {
        return transfers.keySet().stream()
                .filter(other -> owner.areFarTogether(other, to))
                .min(Comparator.comparingLong(other -> transfers.get(other).beganNanos))
                .filter(first -> !first.equals(to))
                .isPresent();
    }

    /** Notes that a receiver is busy but alive, so that its transfer does not time out. */
    public void receive(long nowNanos, NodeId from, SnapshotMessage.Busy busy) {
        Transfer transfer = transfers.get(from);
        if (transfer != null) transfer.lastContactNanos = nowNanos;
    }

    /** Queues a receiver's chunk request, and serves it as soon as the rate limit allows. */
    public void receive(long nowNanos, NodeId from, ChunkRequest request) {
        Transfer transfer = transfers.get(from);
        if (transfer == null || !isServed(request)) return;
        transfer.lastContactNanos = nowNanos;
        // Ignore a repeated request for a chunk that is still queued.
        if (transfer.requests.contains(request)) return;
        if (transfer.requests.size() >= 2 * limits.windowChunks()) transfer.requests.poll();
        transfer.requests.add(request);
        lastNanos = nowNanos;
        serve();
    }

    private boolean isServed(ChunkRequest request) {
        if (current.isEmpty() || !current.get().id().equals(request.snapshot())) return false;
        List<SnapshotFile> files = current.get().manifest().files();
        return request.file() >= 0
                && request.file() < files.size()
                && request.length() > 0
                && request.length() <= limits.chunkBytes()
                && request.offset() >= 0
                && request.offset() <= files.get(request.file()).bytes() - request.length();
    }

    /** Ends the transfer to a receiver that reports success or failure. */
    public void receive(long nowNanos, NodeId from, SnapshotMessage.Ended ended) {
        boolean isCurrent = current.isPresent() && current.get().id().equals(ended.snapshot());
        if (!isCurrent || !transfers.containsKey(from)) return;
        LogId base = current.get().manifest().applied();
        Transfer transfer = transfers.remove(from);
        lastUsedNanos = nowNanos;
        switch (ended.outcome()) {
            case HELD -> {
                long nanos = nowNanos - transfer.beganNanos;
                owner.event(new SnapshotEvent.Sent(from, base.index(), transfer.bytesSent, nanos));
                owner.ended(from, Optional.of(base));
            }
            case FAILED -> {
                owner.event(new SnapshotEvent.NotSent(from, "it could not install the snapshot"));
                owner.ended(from, Optional.empty());
                // The receiver failed, perhaps because this node's snapshot is corrupt. Delete the
                // snapshot if no other transfer uses it, so that the next receiver gets a new one.
                if (transfers.isEmpty()) release();
            }
        }
    }

    /** Sends a chunk read from disk. If the read failed, drops the snapshot and its transfers. */
    public void read(SnapshotResult.Read result) {
        ChunkRead chunkRead = chunkReads.remove(result.ticket());
        if (chunkRead == null || current.isEmpty()) return;
        ChunkRequest request = chunkRead.request();
        if (!current.get().id().equals(request.snapshot())) return;
        if (result.content().isEmpty()) {
            release();
            stop(_ -> true, "this node cannot read the snapshot");
            return;
        }
        Transfer transfer = transfers.get(chunkRead.to());
        if (transfer == null) return;
        transfer.bytesSent += request.length();
        owner.send(chunkRead.to(), SnapshotMessage.Chunk.of(request, result.content().get()));
        serve();
    }

    private void end(NodeId to, String why) {
        Transfer ended = transfers.remove(to);
        if (ended != null) lastUsedNanos = Math.max(lastUsedNanos, ended.lastContactNanos);
        owner.event(new SnapshotEvent.NotSent(to, why));
        owner.ended(to, Optional.empty());
    }

    /** Reads requested chunks from the disk, round-robin among the receivers. */
    private void serve() {
        while (!rate.isExhausted() && chunkReads.size() < limits.windowChunks()) {
            Optional<NodeId> next = nextRequester();
            if (next.isEmpty()) return;
            lastServed = next;
            ChunkRequest request = transfers.get(next.get()).requests.remove();
            rate.spend(request.length());
            chunkReads.put(++lastTicket, new ChunkRead(next.get(), request, lastNanos));
            snapshots.read(lastTicket, request);
        }
    }

    /**
     * The next receiver with a pending request, round-robin, so that a busy receiver cannot starve
     * the others at a low rate limit.
     */
    private Optional<NodeId> nextRequester() {
        var requesters = new TreeSet<>(transfers.keySet());
        requesters.removeIf(receiver -> transfers.get(receiver).requests.isEmpty());
        return lastServed.map(requesters::higher).or(() -> requesters.stream().findFirst());
    }

    /**
     * Sends chunks within the rate limit. If a receiver is silent, offers it the snapshot again,
     * and ends the transfer after a timeout.
     */
    public void tick(long nowNanos) {
        while (!denied.isEmpty()) end(denied.pollFirst(), CORRUPT);
        if (transfers.isEmpty()) {
            boolean isOld = nowNanos - lastUsedNanos >= limits.retentionNanos();
            if (current.isPresent() && isOld) release();
            return;
        }
        lastNanos = nowNanos;
        rate.refill(nowNanos);
        serve();
        if (current.isEmpty()) return;
        List<NodeId> silent = new ArrayList<>();
        for (NodeId to : transfers.keySet()) {
            Transfer transfer = transfers.get(to);
            long quiet = nowNanos - transfer.lastContactNanos;
            long unoffered = nowNanos - transfer.offeredNanos;
            if (quiet >= limits.silenceNanos()) silent.add(to);
            else if (Math.min(quiet, unoffered) >= limits.offerNanos())
                offer(nowNanos, to, transfer, current.get().manifest());
        }
        for (NodeId to : silent) end(to, "it does not answer");
    }

    public boolean hasTakingFailed() {
        return hasTakingFailed;
    }

    /** Whether the sender is idle: no member is receiving a snapshot or waiting for one. */
    public boolean isIdle() {
        return transfers.isEmpty() && denied.isEmpty();
    }

    /** Sets the alarm to the time at which an unused snapshot is released. */
    public void armRelease(Alarm alarm) {
        if (current.isPresent()) alarm.at(lastUsedNanos + limits.retentionNanos());
    }

    public List<SnapshotProgress> progress() {
        if (transfers.isEmpty()) return List.of();
        long bytes = current.map(now -> now.manifest().bytes()).orElse(0L);
        List<SnapshotProgress> all = new ArrayList<>(transfers.size());
        transfers.forEach(
                (to, transfer) -> all.add(new SnapshotProgress(to, bytes, transfer.bytesSent)));
        return all;
    }

    /**
     * The index after which the journal must keep all entries, so that receivers can continue from
     * the snapshot; Long.MAX_VALUE if there is no snapshot. The entries are kept for as long as the
     * snapshot is being taken or held, because a receiver that restarts asks for the snapshot
     * again.
     */
    public long neededIndex() {
        if (isTaking) return takenFromIndex;
        return current.map(now -> now.manifest().applied().index()).orElse(Long.MAX_VALUE);
    }

    public long lastBytes() {
        return lastBytes;
    }
}
