package io.quorate.replica.snapshot;

import io.quorate.core.Alarm;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.engine.LogId;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Sends snapshots to members that lag too far for the log. When a member needs one, it takes a snapshot and offers it until the member responds. Then it sends the chunks that the member requests, at a bounded rate. One snapshot
 * serves all members that need one, as long as the journal continues from its end.
 */
public final class Sending {

    /** The replica, as the sender needs it. */
    public interface Owner {

        /** Sends a message, which may be lost. */
        void send(NodeId to, SnapshotMessage message);

        /**
         * A member that needed a snapshot now holds everything up to an entry, or has got nothing.
         */
        void ended(NodeId to, Optional<LogId> base);

        /**
         * The last index that the journal has dropped. A snapshot that ends before it leaves a gap.
         */
        long releasedIndex();

        /** The last index that the state has applied. A snapshot that is taken now includes it. */
        long appliedIndex();

        /** Reports an event. */
        void event(SnapshotEvent event);
    }

    private static final class Transfer {
        final long beganNanos;
        final ArrayDeque<SnapshotMessage.Want> wanted = new ArrayDeque<>();
        long heardNanos;
        long offeredNanos;
        long bytesSent;

        Transfer(long nowNanos) {
            beganNanos = nowNanos;
            heardNanos = nowNanos;
            offeredNanos = nowNanos;
        }
    }

    private record Reading(NodeId to, SnapshotMessage.Want want) {}

    private record Current(Bytes id, Manifest manifest) {}

    private static final String UNSOUND = "this node's data is wrong";

    private final Snapshots snapshots;
    private final Owner owner;
    private final SnapshotLimits limits;
    private final ByteRate rate;
    private final TreeMap<NodeId, Transfer> transfers = new TreeMap<>();
    private final TreeSet<NodeId> denied = new TreeSet<>();
    private final Map<Long, Reading> readings = new LinkedHashMap<>();

    private Optional<Current> current = Optional.empty();
    private boolean isTaking;

    /** Whether the snapshot that is being taken must not be sent. */
    private boolean isTakingUnsound;

    private long takenFromIndex;
    private long wantedNanos;
    private long lastTicket;
    private long lastBytes;
    private Optional<NodeId> lastServed = Optional.empty();

    public Sending(Snapshots snapshots, Owner owner, SnapshotLimits limits, ByteRate rate) {
        this.snapshots = snapshots;
        this.owner = owner;
        this.limits = limits;
        this.rate = rate;
    }

    /** A member needs a snapshot. If it is getting one already, that continues. */
    public void begin(long nowNanos, NodeId to) {
        begin(nowNanos, to, 0);
    }

    /** The same, for a snapshot that has to end after an entry that is applied here. */
    public void begin(long nowNanos, NodeId to, long behindIndex) {
        if (transfers.containsKey(to)) return;
        if (transfers.isEmpty()) rate.begin(nowNanos);
        var transfer = new Transfer(nowNanos);
        transfers.put(to, transfer);
        wantedNanos = nowNanos;
        if (current.isPresent() && !isCurrentUsable(behindIndex)) release();
        if (current.isPresent()) {
            beginOffering(nowNanos, to, transfer, current.get().manifest());
        } else if (!isTaking) {
            take();
        }
    }

    private void take() {
        isTaking = true;
        isTakingUnsound = false;
        takenFromIndex = owner.appliedIndex();
        snapshots.take();
    }

    /**
     * A member needs a snapshot, but this node's state must not be sent. The next tick reports
     * that, and the member may ask again.
     */
    public void deny(NodeId to) {
        denied.add(to);
    }

    private boolean isCurrentUsable(long behindIndex) {
        long index = current.get().manifest().applied().index();
        return index >= owner.releasedIndex() && index > behindIndex;
    }

    /** Sends nothing more, because this node's state must not be sent. */
    public void stop() {
        isTakingUnsound = isTaking;
        release();
        endAll(UNSOUND);
    }

    /** Sends nothing more to some members. */
    public void stop(Predicate<NodeId> isMeant, String why) {
        for (NodeId to : List.copyOf(transfers.keySet())) {
            if (isMeant.test(to)) end(to, why);
        }
    }

    private void release() {
        current.ifPresent(gone -> snapshots.release(gone.id()));
        current = Optional.empty();
    }

    /** A snapshot was taken, or could not be. */
    public void taken(long nowNanos, Optional<Manifest> manifest) {
        isTaking = false;
        if (isTakingUnsound) {
            manifest.ifPresent(unsound -> snapshots.release(unsound.id()));
            isTakingUnsound = false;
            if (!transfers.isEmpty()) take();
            return;
        }
        if (manifest.isEmpty()) {
            owner.event(new SnapshotEvent.NotTaken());
            endAll("this node could not take a snapshot");
            return;
        }
        Manifest of = manifest.get();
        current = Optional.of(new Current(of.id(), of));
        lastBytes = of.bytes();
        owner.event(new SnapshotEvent.Taken(of.applied().index(), of.bytes(), of.files().size()));
        transfers.forEach((to, transfer) -> beginOffering(nowNanos, to, transfer, of));
    }

    private void beginOffering(long nowNanos, NodeId to, Transfer transfer, Manifest manifest) {
        transfer.heardNanos = nowNanos;
        offer(nowNanos, to, transfer, manifest);
        long index = manifest.applied().index();
        owner.event(new SnapshotEvent.SendingBegan(to, index, manifest.bytes()));
    }

    private void offer(long nowNanos, NodeId to, Transfer transfer, Manifest manifest) {
        transfer.offeredNanos = nowNanos;
        owner.send(to, new SnapshotMessage.Offer(manifest));
    }

    /** A receiver has reported that it is busy. */
    public void receive(long nowNanos, NodeId from, SnapshotMessage.Underway underway) {
        Transfer transfer = transfers.get(from);
        if (transfer != null) transfer.heardNanos = nowNanos;
    }

    /** A receiver requests a chunk. */
    public void receive(long nowNanos, NodeId from, SnapshotMessage.Want want) {
        Transfer transfer = transfers.get(from);
        if (transfer == null || !isServed(want)) return;
        transfer.heardNanos = nowNanos;
        // The receiver repeats its request, because the chunk is still waiting for its turn.
        if (transfer.wanted.contains(want)) return;
        if (transfer.wanted.size() >= 2 * limits.windowChunks()) transfer.wanted.poll();
        transfer.wanted.add(want);
        serve();
    }

    private boolean isServed(SnapshotMessage.Want want) {
        if (current.isEmpty() || !current.get().id().equals(want.snapshot())) return false;
        List<SnapshotFile> files = current.get().manifest().files();
        return want.file() >= 0
                && want.file() < files.size()
                && want.length() > 0
                && want.length() <= limits.chunkBytes()
                && want.offset() >= 0
                && want.offset() <= files.get(want.file()).bytes() - want.length();
    }

    /** A receiver has finished, with or without success. */
    public void receive(long nowNanos, NodeId from, SnapshotMessage.Ended ended) {
        boolean isOfThis = current.isPresent() && current.get().id().equals(ended.snapshot());
        if (!isOfThis || !transfers.containsKey(from)) return;
        LogId base = current.get().manifest().applied();
        Transfer transfer = transfers.remove(from);
        wantedNanos = nowNanos;
        switch (ended.outcome()) {
            case HELD -> {
                long nanos = nowNanos - transfer.beganNanos;
                owner.event(new SnapshotEvent.Sent(from, base.index(), transfer.bytesSent, nanos));
                owner.ended(from, Optional.of(base));
            }
            case FAILED -> {
                owner.event(new SnapshotEvent.NotSent(from, "it could not install the snapshot"));
                owner.ended(from, Optional.empty());
                // This node's copy may be corrupt, so the next receiver gets a new one.
                if (transfers.isEmpty()) release();
            }
        }
    }

    /** Sends a chunk that was read. If the snapshot cannot be read, it is not used any more. */
    public void read(SnapshotAnswer.Read answer) {
        Reading reading = readings.remove(answer.ticket());
        if (reading == null || current.isEmpty()) return;
        SnapshotMessage.Want want = reading.want();
        if (!current.get().id().equals(want.snapshot())) return;
        if (answer.content().isEmpty()) {
            release();
            endAll("this node cannot read the snapshot");
            return;
        }
        Transfer transfer = transfers.get(reading.to());
        if (transfer == null) return;
        transfer.bytesSent += want.length();
        owner.send(
                reading.to(),
                SnapshotMessage.Chunk.of(
                        want.snapshot(), want.file(), want.offset(), answer.content().get()));
        serve();
    }

    private void endAll(String why) {
        List<NodeId> all = new ArrayList<>(transfers.keySet());
        for (NodeId to : all) end(to, why);
    }

    private void end(NodeId to, String why) {
        Transfer over = transfers.remove(to);
        if (over != null) wantedNanos = Math.max(wantedNanos, over.heardNanos);
        owner.event(new SnapshotEvent.NotSent(to, why));
        owner.ended(to, Optional.empty());
    }

    /** Reads requested chunks from the disk, for one receiver after the other. */
    private void serve() {
        while (!rate.isSpent() && readings.size() < limits.windowChunks()) {
            Optional<NodeId> next = nextAsking();
            if (next.isEmpty()) return;
            lastServed = next;
            SnapshotMessage.Want want = transfers.get(next.get()).wanted.remove();
            rate.spend(want.length());
            readings.put(++lastTicket, new Reading(next.get(), want));
            snapshots.read(lastTicket, want.snapshot(), want.file(), want.offset(), want.length());
        }
    }

    /**
     * The next receiver with a request after the one that was served last. If the rate allows only
     * one chunk at a time, a busy receiver must not keep the others waiting.
     */
    private Optional<NodeId> nextAsking() {
        Optional<NodeId> first = Optional.empty();
        for (Map.Entry<NodeId, Transfer> receiver : transfers.entrySet()) {
            if (receiver.getValue().wanted.isEmpty()) continue;
            NodeId asking = receiver.getKey();
            if (lastServed.isEmpty() || asking.compareTo(lastServed.get()) > 0) {
                return Optional.of(asking);
            }
            if (first.isEmpty()) first = Optional.of(asking);
        }
        return first;
    }

    /**
     * Time has passed. Sends what the rate allows, and repeats offers to silent receivers or gives
     * up on them.
     */
    public void tick(long nowNanos) {
        while (!denied.isEmpty()) end(denied.pollFirst(), UNSOUND);
        if (transfers.isEmpty()) {
            boolean isOld = nowNanos - wantedNanos >= limits.keepNanos();
            if (current.isPresent() && isOld) release();
            return;
        }
        rate.refill(nowNanos);
        serve();
        if (current.isEmpty()) return;
        List<NodeId> silent = new ArrayList<>();
        transfers.forEach(
                (to, transfer) -> {
                    long quiet = nowNanos - transfer.heardNanos;
                    long unoffered = nowNanos - transfer.offeredNanos;
                    if (quiet >= limits.silenceNanos()) {
                        silent.add(to);
                    } else if (Math.min(quiet, unoffered) >= limits.offerNanos()) {
                        offer(nowNanos, to, transfer, current.get().manifest());
                    }
                });
        for (NodeId to : silent) end(to, "it does not answer");
    }

    /** Whether no member gets a snapshot or waits for one. */
    public boolean isIdle() {
        return transfers.isEmpty() && denied.isEmpty();
    }

    /** Sets the alarm to the time at which an unused snapshot is released. */
    public void armRelease(Alarm alarm) {
        if (current.isPresent()) alarm.at(wantedNanos + limits.keepNanos());
    }

    /** The progress of all receivers. */
    public List<SnapshotProgress> progress() {
        if (transfers.isEmpty()) return List.of();
        long bytes = current.map(now -> now.manifest().bytes()).orElse(0L);
        List<SnapshotProgress> all = new ArrayList<>(transfers.size());
        transfers.forEach(
                (to, transfer) -> all.add(new SnapshotProgress(to, bytes, transfer.bytesSent)));
        return all;
    }

    /**
     * The journal must keep everything after this index, so that receivers can continue from the
     * snapshot; the highest possible value if there is none. This also holds while the snapshot is
     * being taken, and as long as it is kept, because a receiver that restarts comes back for it.
     */
    public long neededIndex() {
        if (isTaking) return takenFromIndex;
        return current.map(now -> now.manifest().applied().index()).orElse(Long.MAX_VALUE);
    }

    /** The size of the last snapshot, in bytes. */
    public long lastBytes() {
        return lastBytes;
    }
}
