package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Row;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Replicates a row to the replicas that lack it, until enough have synced it or the time is up. */
final class Spreading {

    /** What a replication is taken to cost besides its row. */
    private static final int OVERHEAD_BYTES = 512;

    record Goal(int copies, Call.Counting counting, long timeoutNanos) {}

    /** Who has synced the row. */
    record Copies(List<NodeId> replicas, List<NodeId> hints, boolean areEnough) {}

    private final Site site;
    private final Map<Long, Spread> spreads = new LinkedHashMap<>();

    Spreading(Site site) {
        this.site = site;
    }

    /**
     * Replicates the row of a write. This replica is among those that have it, unless its disk is
     * slow.
     */
    void write(Bytes key, Row row, Dot dot, List<NodeId> have, Goal goal, Consumer<Copies> then) {
        new Spread(key, row, Optional.of(dot), goal, then).begin(have);
    }

    /** Replicates a row that a read has merged, and that some replicas have already. */
    void repair(Bytes key, Row row, List<NodeId> have, Goal goal, Consumer<Copies> then) {
        new Spread(key, row, Optional.empty(), goal, then).begin(have);
    }

    /** The members that can be asked to keep a hint. */
    List<NodeId> hintKeepers() {
        return site.neighbours.alive(site.neighbours.outside(site.ring()));
    }

    void merged(NodeId by, long id) {
        Spread spread = spreads.get(id);
        if (spread != null && spread.replicas.add(by)) spread.judge();
    }

    void hintKept(NodeId by, long id) {
        Spread spread = spreads.get(id);
        if (spread != null && spread.hints.add(by)) spread.judge();
    }

    private final class Spread {
        private final Message.Merge merge;
        private final Optional<Dot> write;
        private final Goal goal;
        private final Consumer<Copies> then;
        private final Set<NodeId> replicas = new LinkedHashSet<>();
        private final Set<NodeId> hints = new LinkedHashSet<>();
        private final Agenda.Timer again = site.agenda.timer();
        private final Agenda.Timer deadline = site.agenda.timer();

        Spread(Bytes key, Row row, Optional<Dot> write, Goal goal, Consumer<Copies> then) {
            this.merge = new Message.Merge(site.nextId(), key, row);
            this.write = write;
            this.goal = goal;
            this.then = then;
        }

        void begin(List<NodeId> have) {
            spreads.put(merge.id(), this);
            site.hold(bytes());
            replicas.addAll(have);
            deadline.set(goal.timeoutNanos, this::end);
            send(site.neighbours::isDown, Site.RESEND_NANOS);
            judge();
        }

        /** Each pause is twice the one before, so that a slow replica is not flooded. */
        private void send(Predicate<NodeId> isSilent, long pauseNanos) {
            List<NodeId> lacking = site.ring().replicas();
            lacking.removeAll(replicas);
            for (NodeId replica : lacking) site.send(replica, merge);
            lacking.removeIf(isSilent.negate());
            if (!lacking.isEmpty()) write.ifPresent(dot -> leaveHints(dot, lacking));
            again.set(pauseNanos, () -> send(_ -> true, 2 * pauseNanos));
        }

        /** Different members stand in for different replicas, as far as there are any. */
        private void leaveHints(Dot dot, List<NodeId> silent) {
            List<NodeId> keepers = hintKeepers();
            if (keepers.isEmpty()) return;
            for (int i = 0; i < silent.size(); i++) {
                var hint = new Hint.Id(site.ring().seatOf(silent.get(i)).orElseThrow(), dot);
                site.send(
                        keepers.get(i % keepers.size()),
                        new Message.KeepHint(merge.id(), hint, merge.key(), merge.row()));
            }
        }

        void judge() {
            if (areEnough()) end();
        }

        /** A replica and its successor are one copy, and so are a hint and its holder's row. */
        private boolean areEnough() {
            replicas.retainAll(site.ring().replicas());
            hints.removeAll(replicas);
            int standIns = goal.counting == Call.Counting.SLOPPY ? hints.size() : 0;
            return replicas.size() + standIns >= goal.copies;
        }

        private void end() {
            spreads.remove(merge.id());
            site.hold(-bytes());
            again.cancel();
            deadline.cancel();
            boolean areEnough = areEnough();
            then.accept(new Copies(List.copyOf(replicas), List.copyOf(hints), areEnough));
        }

        private int bytes() {
            return OVERHEAD_BYTES + merge.key().size() + merge.row().bytes();
        }
    }
}
