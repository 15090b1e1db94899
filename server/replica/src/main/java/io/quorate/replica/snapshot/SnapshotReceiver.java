package io.quorate.replica.snapshot;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.store.Store;
import io.quorate.replica.snapshot.SnapshotMessage.ChunkRequest;
import io.quorate.replica.snapshot.SnapshotMessage.Outcome;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Receives a snapshot that a peer has offered. It requests the missing chunks a few at a time, in
 * order within each file. Then it has the snapshot verified, and installs it. It skips the
 * installation if this node has meanwhile caught up from the log.
 */
public final class SnapshotReceiver {

    public interface Owner {

        /** Sends a message, which may be lost. */
        void send(NodeId to, SnapshotMessage message);

        /** The index up to which this node can apply its own log. A snapshot must be newer. */
        long commitIndex();

        boolean mayComeFrom(NodeId member);

        /** Stops applying entries until {@link #installed}. */
        void installing();

        /** Switches the replica to the installed state. The old one is closed afterwards. */
        void installed(Manifest manifest, Store store);

        void event(SnapshotEvent event);
    }

    private enum Phase {
        IDLE,
        BEGINNING,
        FETCHING,
        FINISHING,
        INSTALLING
    }

    /** A requested chunk. One that arrives out of order is buffered here. */
    private static final class PendingChunk {
        final ChunkRequest request;
        long requestedNanos;
        Optional<Bytes> content = Optional.empty();

        PendingChunk(ChunkRequest request, long requestedNanos) {
            this.request = request;
            this.requestedNanos = requestedNanos;
        }
    }

    /**
     * The timeout for a sender that keeps repeating its offer but sends no chunk. It is given as a
     * multiple of the timeout for a sender that is completely silent.
     */
    private static final int STARVED_SILENCES = 10;

    private final SnapshotPort snapshots;
    private final Owner owner;
    private final SnapshotLimits limits;

    private Phase phase = Phase.IDLE;
    private NodeId source;
    private Manifest manifest;
    private Bytes id;
    private long beganNanos;
    private long lastProgressNanos;
    private long offeredNanos;
    private long bytesReceived;
    private int corruptFiles;

    /** For each file, the bytes received and the bytes requested so far. */
    private long[] received = {};

    private long[] requested = {};
    private final ArrayDeque<PendingChunk> window = new ArrayDeque<>();
    private int writing;
    private boolean mayHaveLeftovers = true;
    private long commitAtStart = -1;
    private long waitsForSpaceUntilNanos = Long.MIN_VALUE;

    public SnapshotReceiver(SnapshotPort snapshots, Owner owner, SnapshotLimits limits) {
        this.snapshots = snapshots;
        this.owner = owner;
        this.limits = limits;
    }

    /** Handles a member's snapshot offer: begins to receive it, defers it, or declines it. */
    public void receive(long nowNanos, NodeId from, SnapshotMessage.Offer offer) {
        if (!owner.mayComeFrom(from)) return;
        Bytes offered = offer.manifest().id();
        if (phase != Phase.IDLE && offered.equals(id)) {
            offeredNanos = nowNanos;
            source = from;
            owner.send(from, new SnapshotMessage.Busy(offered));
        } else if (offer.manifest().applied().index() <= owner.commitIndex()) {
            owner.send(from, new SnapshotMessage.Ended(offered, Outcome.HELD));
        } else if (mustWait(nowNanos, offer.manifest())) {
            owner.send(from, new SnapshotMessage.Busy(offered));
        } else {
            begin(nowNanos, from, offered, offer.manifest());
        }
    }

    /**
     * Whether a snapshot offer must wait, for disk space or for the current transfer. An offer
     * replaces the current transfer only if that transfer's sender has gone silent. A sender that
     * is just rate-limited keeps repeating its offer, to show that it is alive. An older snapshot
     * never replaces a newer one; otherwise two slow senders could preempt each other forever.
     */
    private boolean mustWait(long nowNanos, Manifest offered) {
        return switch (phase) {
            case IDLE -> nowNanos < waitsForSpaceUntilNanos;
            case FETCHING ->
                    offered.applied().index() < manifest.applied().index()
                            || writing > 0
                            || silence(nowNanos) < limits.stallNanos();
            case BEGINNING, FINISHING, INSTALLING -> true;
        };
    }

    private long silence(long nowNanos) {
        return nowNanos - Math.max(lastProgressNanos, offeredNanos);
    }

    /**
     * Whether the sender has timed out. Either it is silent, or it keeps offering the snapshot but
     * has sent no chunk for a long time.
     */
    private boolean isLost(long nowNanos) {
        return silence(nowNanos) >= limits.silenceNanos()
                || nowNanos - lastProgressNanos >= STARVED_SILENCES * limits.silenceNanos();
    }

    private void begin(long nowNanos, NodeId from, Bytes offered, Manifest of) {
        phase = Phase.BEGINNING;
        source = from;
        id = offered;
        manifest = of;
        beganNanos = nowNanos;
        lastProgressNanos = nowNanos;
        offeredNanos = nowNanos;
        bytesReceived = 0;
        corruptFiles = 0;
        window.clear();
        writing = 0;
        mayHaveLeftovers = false;
        snapshots.begin(of);
        owner.send(from, new SnapshotMessage.Busy(offered));
    }

    /** Begins to request chunks, once the disk is ready for the incoming snapshot. */
    public void begun(long nowNanos, SnapshotResult.Begun result) {
        if (phase != Phase.BEGINNING || !result.snapshot().equals(id)) return;
        phase = Phase.FETCHING;
        lastProgressNanos = nowNanos;
        received = result.received().stream().mapToLong(Long::longValue).toArray();
        requested = received.clone();
        long bytesHeld = Arrays.stream(received).sum();
        long index = manifest.applied().index();
        owner.event(new SnapshotEvent.ReceivingBegan(source, index, manifest.bytes(), bytesHeld));
        requestMore(nowNanos);
    }

    /** Requests more chunks while the window has room. After the last, starts verification. */
    private void requestMore(long nowNanos) {
        List<SnapshotFile> files = manifest.files();
        for (int file = 0; file < files.size(); file++) {
            while (requested[file] < files.get(file).bytes()) {
                if (window.size() + writing >= limits.windowChunks()) return;
                long left = files.get(file).bytes() - requested[file];
                int length = (int) Math.min(left, limits.chunkBytes());
                var next = new ChunkRequest(id, file, requested[file], length);
                window.add(new PendingChunk(next, nowNanos));
                requested[file] += length;
                owner.send(source, next);
            }
        }
        if (!window.isEmpty() || writing > 0) return;
        phase = Phase.FINISHING;
        snapshots.finish(id);
    }

    /** A chunk has arrived. Unrequested, repeated and corrupt chunks change nothing. */
    public void receive(long nowNanos, SnapshotMessage.Chunk chunk) {
        if (phase != Phase.FETCHING || !chunk.snapshot().equals(id) || !chunk.hasValidChecksum())
            return;
        for (PendingChunk waiting : window) {
            if (waiting.request.file() == chunk.file()
                    && waiting.request.offset() == chunk.offset()
                    && waiting.request.length() == chunk.content().size()
                    && waiting.content.isEmpty()) {
                waiting.content = Optional.of(chunk.content());
                lastProgressNanos = nowNanos;
                bytesReceived += waiting.request.length();
            }
        }
        while (!window.isEmpty() && window.peek().content.isPresent()) {
            PendingChunk first = window.poll();
            writing++;
            snapshots.write(id, first.request.file(), first.request.offset(), first.content.get());
        }
    }

    /** Requests more chunks after one was written. A corrupt file is requested again. */
    public void written(long nowNanos, SnapshotResult.Written result) {
        if (phase != Phase.FETCHING || !result.snapshot().equals(id)) return;
        writing--;
        int file = result.file();
        if (result.received() == 0) {
            corruptFiles++;
            String name = manifest.files().get(file).name();
            owner.event(new SnapshotEvent.CorruptFile(source, name));
            if (corruptFiles > limits.corruptFilesMax()) {
                abort("its files arrived damaged");
                return;
            }
            requested[file] = 0;
        }
        received[file] = result.received();
        requestMore(nowNanos);
    }

    /**
     * Handles a full disk: deletes the partial snapshot, and accepts no snapshot offer for a while.
     * The sender is not told of the failure, or it would take a new snapshot that would not fit
     * either.
     */
    public void noSpace(long nowNanos, SnapshotResult.NoSpace result) {
        if (phase == Phase.IDLE || !result.snapshot().equals(id)) return;
        waitsForSpaceUntilNanos = nowNanos + limits.silenceNanos();
        drop(result.why());
    }

    /** Aborts the transfer, because the disk could not store the snapshot. */
    public void failed(SnapshotResult.Failed result) {
        if (phase != Phase.IDLE && result.snapshot().equals(id)) abort(result.why());
    }

    /** Drops the current snapshot, unless it is being installed. */
    public void cancel(String why) {
        if (phase != Phase.IDLE && phase != Phase.INSTALLING) abort(why);
    }

    private void abort(String why) {
        owner.send(source, new SnapshotMessage.Ended(id, Outcome.FAILED));
        drop(why);
    }

    /** Ends the transfer without an install, and deletes what has arrived. */
    private void drop(String why) {
        owner.event(new SnapshotEvent.NotInstalled(source, why));
        stop();
        snapshots.drop();
    }

    private void stop() {
        phase = Phase.IDLE;
        window.clear();
        writing = 0;
    }

    public boolean isIdle() {
        return phase == Phase.IDLE;
    }

    public Optional<SnapshotProgress> progress() {
        if (phase == Phase.IDLE) return Optional.empty();
        long here = phase == Phase.BEGINNING ? 0 : Arrays.stream(received).sum();
        return Optional.of(new SnapshotProgress(source, manifest.bytes(), here));
    }

    /** Installs a verified snapshot if it is ahead of the commit index. Aborts a bad snapshot. */
    public void finished(SnapshotResult.Finished result) {
        if (phase != Phase.FINISHING || !result.snapshot().equals(id)) return;
        if (result.why().isPresent()) {
            abort(result.why().get());
        } else if (!owner.mayComeFrom(source)) {
            abort("the sender's data is wrong");
        } else if (!isNewer()) {
            declineAsHeld();
        } else {
            phase = Phase.INSTALLING;
            owner.installing();
            snapshots.install(id);
        }
    }

    private boolean isNewer() {
        return manifest.applied().index() > owner.commitIndex();
    }

    private void declineAsHeld() {
        owner.send(source, new SnapshotMessage.Ended(id, Outcome.HELD));
        drop("the log has brought this node as far in the meantime");
    }

    /** Completes the transfer, once the snapshot has durably become the live state. */
    public void installed(long nowNanos, SnapshotResult.Installed result) {
        stop();
        owner.installed(manifest, result.store());
        owner.send(source, new SnapshotMessage.Ended(id, Outcome.HELD));
        long index = manifest.applied().index();
        owner.event(
                new SnapshotEvent.Installed(source, index, bytesReceived, nowNanos - beganNanos));
        snapshots.retire();
    }

    /** Requests overdue chunks again, or aborts the transfer after a timeout. */
    public void tick(long nowNanos) {
        switch (phase) {
            case IDLE -> dropLeftovers();
            case FETCHING -> {
                if (!isNewer()) {
                    declineAsHeld();
                } else if (writing == 0 && isLost(nowNanos)) {
                    String why = "the sender has stopped sending";
                    owner.event(new SnapshotEvent.NotInstalled(source, why));
                    stop();
                    mayHaveLeftovers = true;
                    commitAtStart = owner.commitIndex();
                } else {
                    retryRequests(nowNanos);
                }
            }
            case BEGINNING, FINISHING, INSTALLING -> {}
        }
    }

    private void retryRequests(long nowNanos) {
        for (PendingChunk waiting : window) {
            boolean isLate = nowNanos - waiting.requestedNanos >= limits.requestNanos();
            if (waiting.content.isPresent() || !isLate) continue;
            waiting.requestedNanos = nowNanos;
            owner.send(source, waiting.request);
        }
    }

    /**
     * Deletes a partly received snapshot once this node is catching up from the log instead. A
     * restart or a sender's timeout can leave one behind. It is kept until then, because the next
     * transfer may reuse its files.
     */
    private void dropLeftovers() {
        if (commitAtStart < 0) commitAtStart = owner.commitIndex();
        if (!hasStaleLeftovers()) return;
        mayHaveLeftovers = false;
        snapshots.drop();
    }

    /**
     * Whether the disk may hold a partial snapshot that is no longer needed, because this node is
     * catching up from the log instead. The next tick deletes it, unless a transfer is running.
     */
    public boolean hasStaleLeftovers() {
        return mayHaveLeftovers && owner.commitIndex() != commitAtStart;
    }
}
