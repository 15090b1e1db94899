package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Row;
import io.quorate.core.dynamo.api.Hint;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingRequest;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Sends a row to the replicas that lack it, until enough have fsynced it or time runs out. */
final class RowReplicator {

    /** The memory charged for each replication, in addition to its key and row. */
    private static final int OVERHEAD_BYTES = 512;

    /** How many copies of a row are needed (0: the keyspace's current W), and how long to wait. */
    record Goal(int copies, RingRequest.QuorumMode quorumMode, long timeoutNanos) {}

    /** The members that have fsynced the row: replicas, and members that keep it as a hint. */
    record Copies(List<NodeId> replicas, List<NodeId> hints, boolean areEnough) {}

    private final RingContext ctx;
    private final Map<Long, Replication> replications = new LinkedHashMap<>();

    RowReplicator(RingContext ctx) {
        this.ctx = ctx;
    }

    /**
     * Sends a new write to the other replicas.
     *
     * @param have the replicas that already have the write on disk: this one, or none
     */
    void write(Bytes key, Row row, Dot dot, List<NodeId> have, Goal goal, Consumer<Copies> then) {
        new Replication(key, row, Optional.of(dot), goal, then).begin(have);
    }

    /** Read repair: replicates a merged row. The replicas in {@code have} already hold it. */
    void repair(Bytes key, Row row, List<NodeId> have, Goal goal, Consumer<Copies> then) {
        new Replication(key, row, Optional.empty(), goal, then).begin(have);
    }

    /** The members that can be asked to keep a hint. */
    List<NodeId> hintHolders() {
        return ctx.peerSelector.alive(ctx.peerSelector.nonHolders(ctx.ring()));
    }

    void onMerged(NodeId by, long id) {
        Replication replication = replications.get(id);
        if (replication != null) replication.count(by, replication.replicas);
    }

    void onHintStored(NodeId by, long id) {
        Replication replication = replications.get(id);
        if (replication != null) replication.count(by, replication.hints);
    }

    private final class Replication {
        private final RingMessage.Merge merge;
        private final Optional<Dot> write;
        private final Goal goal;
        private final Consumer<Copies> then;
        private final List<NodeId> replicas = new ArrayList<>();
        private final List<NodeId> hints = new ArrayList<>();
        private final Timers.Timer retryTimer = ctx.timers.timer();
        private final Timers.Timer deadline = ctx.timers.timer();

        Replication(Bytes key, Row row, Optional<Dot> write, Goal goal, Consumer<Copies> then) {
            this.merge = new RingMessage.Merge(ctx.nextId(), key, row);
            this.write = write;
            this.goal = goal;
            this.then = then;
        }

        void begin(List<NodeId> have) {
            replications.put(merge.id(), this);
            ctx.reserve(bytes());
            replicas.addAll(have);
            deadline.set(goal.timeoutNanos, this::end);
            send(ctx.peerSelector::isDown, RingContext.RESEND_NANOS);
            completeIfEnough();
        }

        /** Sends the row to the replicas that lack it, and retries with exponential backoff. */
        private void send(Predicate<NodeId> isSilent, long pauseNanos) {
            List<NodeId> lacking = ctx.ring().replicas();
            lacking.removeAll(replicas);
            for (NodeId replica : lacking) ctx.send(replica, merge);
            lacking.removeIf(isSilent.negate());
            if (!lacking.isEmpty()) write.ifPresent(dot -> sendHints(dot, lacking));
            retryTimer.set(pauseNanos, () -> send(_ -> true, 2 * pauseNanos));
        }

        /** Sends one hinted write per silent replica, spread over the members that hold hints. */
        private void sendHints(Dot dot, List<NodeId> silent) {
            List<NodeId> holders = hintHolders();
            if (holders.isEmpty()) return;
            for (int i = 0; i < silent.size(); i++) {
                var hint = new Hint.Id(ctx.ring().seatOf(silent.get(i)).orElseThrow(), dot);
                ctx.send(
                        holders.get(i % holders.size()),
                        new RingMessage.KeepHint(merge.id(), hint, merge.key(), merge.row()));
            }
        }

        void count(NodeId member, List<NodeId> among) {
            if (among.contains(member)) return;
            among.add(member);
            completeIfEnough();
        }

        private void completeIfEnough() {
            if (areEnough()) end();
        }

        /** Whether the quorum is reached. Former replicas do not count; no member counts twice. */
        private boolean areEnough() {
            replicas.retainAll(ctx.ring().replicas());
            hints.removeAll(replicas);
            int hintCopies = goal.quorumMode == RingRequest.QuorumMode.SLOPPY ? hints.size() : 0;
            return replicas.size() + hintCopies >= ctx.w(goal.copies);
        }

        private void end() {
            replications.remove(merge.id());
            ctx.reserve(-bytes());
            retryTimer.cancel();
            deadline.cancel();
            boolean areEnough = areEnough();
            then.accept(new Copies(List.copyOf(replicas), List.copyOf(hints), areEnough));
        }

        private int bytes() {
            return OVERHEAD_BYTES + merge.key().size() + merge.row().bytes();
        }
    }
}
