package io.quorate.simulation.workload;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.Selection;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.mvcc.RangeCursor;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Reads old revisions at any node and requests compactions, with valid and invalid revisions. Each
 * result must match the history, and each refused revision must be gone.
 */
public final class HistoryWorkload {

    private static final long MILLISECOND = 1_000_000;

    /** A view is held open for so long at most, whatever is removed meanwhile. */
    private static final long CHECK_NANOS_MAX = 500 * MILLISECOND;

    private final World world;
    private final SimulatedCluster cluster;
    private final SplittableRandom random;
    private final long meanNanos;
    private final double compacting;
    private boolean isStopped;

    public HistoryWorkload(World world, SimulatedCluster cluster) {
        this.world = world;
        this.cluster = cluster;
        random = world.randomness().of("historian");
        meanNanos = Randomness.logarithmic(random, 20, 2_000) * MILLISECOND;
        compacting = random.nextBoolean() ? random.nextDouble(0.5) : 0;
    }

    public void begin() {
        world.scheduler().after(Randomness.exponential(random, meanNanos), this::next);
    }

    /** He has seen enough. */
    public void stop() {
        isStopped = true;
    }

    private void next() {
        if (isStopped) return;
        SimulatedHost host = cluster.shuffled(random).getFirst();
        long revision = world.history().gap().anyRevision(random, 1, revision() + 2);
        if (random.nextDouble() < compacting) compact(host, revision);
        else if (revision > 0) read(host, revision);
        begin();
    }

    private long revision() {
        return world.history().state().revision();
    }

    private void compact(SimulatedHost host, long revision) {
        world.event("compacts", host.index(), revision, revision);
        Bytes command = CommandCodec.encode(new Command.Compact(revision));
        host.ask(world.group(), new ReplicaInput.Write(command, new Compacted(host, revision)));
    }

    private void read(SimulatedHost host, long revision) {
        host.ask(
                world.group(),
                new ReplicaInput.ReadAtRevision(revision, new Shown(host, revision)));
    }

    /** Waits for a compaction. */
    private final class Compacted implements WriteCallback {

        private final SimulatedHost asked;
        private final long revision;

        Compacted(SimulatedHost asked, long revision) {
            this.asked = asked;
            this.revision = revision;
        }

        @Override
        public void done(Outcome outcome, ReplicaPosition standing) {
            asked.crashPoint();
            boolean isRight =
                    switch (outcome) {
                        case Outcome.Compacted(long floor, long newest) ->
                                floor == revision && newest >= revision;
                        case Outcome.Refused(Rejection.Compacted(long of, long floor)) ->
                                of == revision
                                        && floor >= revision
                                        && floor <= world.history().state().compacted();
                        case Outcome.Refused(Rejection.FutureRevision(long of, long newest)) ->
                                of == revision && newest < revision;
                        case Outcome.Refused _,
                                Outcome.Put _,
                                Outcome.Deleted _,
                                Outcome.Read _,
                                Outcome.Txn _,
                                Outcome.Registered _,
                                Outcome.Leased _,
                                Outcome.Loaded _,
                                Outcome.OfKeyspace _,
                                Outcome.Begun _,
                                Outcome.Committed _,
                                Outcome.Unmet _,
                                Outcome.Nothing _ ->
                                false;
                    };
            InvariantViolation.require(
                    isRight, "a compaction to %d came out as %s", revision, outcome);
            world.hit(
                    outcome instanceof Outcome.Compacted
                            ? Situation.PAST_GIVEN_UP
                            : Situation.COMPACTION_REFUSED);
        }

        @Override
        public void failed(Failure failure) {
            asked.crashPoint();
        }
    }

    /** Waits for all keys at a revision. */
    private final class Shown implements ReadCallback {

        private final SimulatedHost asked;
        private final long revision;

        Shown(SimulatedHost asked, long revision) {
            this.asked = asked;
            this.revision = revision;
        }

        @Override
        public void serve(KeyValueMachine state, ReplicaPosition standing) {
            asked.crashPoint();
            KeyValueView view = state.view();
            RangeCursor cursor =
                    view.rangeAt(
                            Keyspaces.DEFAULT, Bytes.EMPTY, Bytes.EMPTY, revision, Selection.ALL);
            world.hit(Situation.PAST_READ_DONE);
            look(view, cursor, state.compactedRevision());
        }

        /** At once or later, and then whatever was given up meanwhile. */
        private void look(KeyValueView view, RangeCursor cursor, long compacted) {
            world.scheduler()
                    .after(
                            random.nextInt(3) == 0 ? random.nextLong(CHECK_NANOS_MAX) : 0,
                            () -> {
                                if (world.history().state().compacted() > revision) {
                                    world.hit(Situation.PAST_READ_OUTLIVED_IT);
                                }
                                try (view) {
                                    require(cursor, compacted);
                                } catch (IllegalStateException storeIsClosed) {
                                    world.hit(Situation.PAST_READ_LOST);
                                }
                            });
        }

        private void require(RangeCursor cursor, long compacted) {
            Map<Bytes, Bytes> held = new TreeMap<>();
            List<KeyVersion> all = cursor.next(Integer.MAX_VALUE, Integer.MAX_VALUE).versions();
            for (KeyVersion each : all) held.put(each.key(), each.version().value());
            Map<Bytes, Bytes> was = world.history().state().keys().allAt(revision);
            InvariantViolation.require(
                    held.equals(was),
                    "%s, which has the past from %d on, shows other keys at revision %d",
                    asked.id(),
                    compacted,
                    revision);
        }

        @Override
        public void failed(Failure failure) {
            asked.crashPoint();
            if (!(failure instanceof Failure.Compacted(long of, long compacted))) return;
            InvariantViolation.require(
                    of == revision
                            && revision < compacted
                            && compacted <= world.history().state().compacted(),
                    "a read of %d is refused: %s",
                    revision,
                    failure);
            world.hit(Situation.PAST_READ_REFUSED);
        }
    }
}
