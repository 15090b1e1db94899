package io.quorate.replica.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.session.Floor;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.digest.DigestCoverage;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.MemoryStore;
import io.quorate.core.store.StoreBatch;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaObserver;
import io.quorate.replica.api.ReplicaPosition;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** When a read is served, and when it fails, on a clock that the test advances. */
final class ReadQueueTest {

    private static final long MS = 1_000_000;
    private static final long LONG = Long.MAX_VALUE;
    private static final NodeId LEADER = new NodeId("n1");

    private final KeyValueMachine state = new KeyValueMachine(new MemoryStore());
    private Floor here;
    private long now = 7_000 * MS;
    private final List<Failure> observed = new ArrayList<>();
    private final ReadQueue reads =
            new ReadQueue(
                    new ReadServer(new Following(), state, barrier -> fail(barrier.toString())),
                    new Observed());

    ReadQueueTest() {
        moveTo(new Floor(1, 10));
    }

    /** The result of a read: the state's position, or the failure; empty while it waits. */
    private static final class Responses implements ReadCallback {

        private final List<Object> responses = new ArrayList<>();

        @Override
        public void serve(KeyValueMachine state, ReplicaPosition standing) {
            responses.add(standing);
        }

        @Override
        public void failed(Failure failure) {
            responses.add(failure);
        }
    }

    /** A follower in term 3. */
    private static final class Following implements EngineView {

        @Override
        public EngineStatus.Role role() {
            return EngineStatus.Role.FOLLOWER;
        }

        @Override
        public long round() {
            return 3;
        }

        @Override
        public Optional<NodeId> leader() {
            return Optional.of(LEADER);
        }

        @Override
        public long commitIndex() {
            return 0;
        }

        @Override
        public long lastIndex() {
            return 0;
        }

        @Override
        public Members members() {
            return Members.NONE;
        }
    }

    /** Gives the replica a state at this epoch and revision. */
    private void moveTo(Floor floor) {
        here = floor;
        var store = new MemoryStore();
        StoreBatch batch = store.batch();
        var applied = new RowLayout.Applied(new LogId(3, 1), floor.revision());
        batch.put(ColumnFamily.META, RowLayout.APPLIED_KEY, applied.encode());
        batch.put(ColumnFamily.META, RowLayout.EPOCH_KEY, RowLayout.eightBytes(floor.epoch()));
        assertTrue(store.write(batch));
        assertTrue(DigestCoverage.computeIfMissing(store));
        state.switchStore(store);
    }

    private final class Observed implements ReplicaObserver {

        @Override
        public void event(Event event) {}

        @Override
        public void applied(int entries, long appliedIndex) {}

        @Override
        public void storeStalled() {}

        @Override
        public void failed(Failure failure, int requests) {
            throw new AssertionError("no write failed");
        }

        @Override
        public void readsFailed(Failure failure, int reads) {
            observed.add(failure);
        }
    }

    private List<Object> session(Floor floor, long waitNanosMax) {
        var read = new Responses();
        reads.submit(now, new ReplicaInput.ReadSession(floor, waitNanosMax, read));
        return read.responses;
    }

    private List<Object> bounded(long millis) {
        var read = new Responses();
        reads.submit(now, new ReplicaInput.ReadBounded(millis * MS, read));
        return read.responses;
    }

    private List<Object> shown() {
        return List.of(new ReplicaPosition(3, here));
    }

    private List<Object> shownWithin(long millis) {
        return List.of(new ReplicaPosition(3, here, millis * MS));
    }

    /** A read index is requested, confirmed after a delay, and applied. */
    private void round(long ticket, long millis) {
        assertEquals(OptionalLong.of(ticket), reads.requestReadIndex(now));
        now += millis * MS;
        reads.confirmed(ticket, 100);
        reads.applied(0, 100);
    }

    @Test
    void aSessionWhoseFloorIsReachedIsServedAtOnceAndAsksNobody() {
        assertEquals(shown(), session(new Floor(1, 10), LONG));
        assertEquals(shown(), session(new Floor(1, 0), LONG));
        assertEquals(OptionalLong.empty(), reads.requestReadIndex(now));
    }

    @Test
    void aSessionIsServedAsSoonAsItsFloorIsReachedWhateverTheLeaderSays() {
        List<Object> eleven = session(new Floor(1, 11), LONG);
        List<Object> thirteen = session(new Floor(1, 13), LONG);
        assertEquals(OptionalLong.of(1), reads.requestReadIndex(now));
        assertEquals(2, reads.size(), "the round is nobody's request");
        assertEquals(OptionalLong.empty(), reads.requestReadIndex(now), "one round for both");
        moveTo(new Floor(1, 12));
        reads.applied(0, 50);
        assertEquals(shown(), eleven);
        assertEquals(List.of(), thirteen);
        reads.refused(1, new Failure.NotConfirmed());
        assertEquals(List.of(), thirteen, "it waits for the floor, not for the leader");
        moveTo(new Floor(1, 13));
        reads.applied(0, 51);
        assertEquals(shown(), thirteen);
        assertEquals(0, reads.size());
    }

    @Test
    void aSessionReadThatTimesOutNamesABetterMember() {
        List<Object> patient = session(new Floor(1, 11), LONG);
        List<Object> hasty = session(new Floor(1, 12), 20 * MS);
        now += 20 * MS;
        reads.tick(now);
        var better = Optional.of(LEADER);
        assertEquals(List.of(new Failure.Behind(new Floor(1, 12), here, better)), hasty);
        assertEquals(List.of(), patient);
        now += 479 * MS;
        reads.tick(now);
        assertEquals(List.of(), patient);
        now += MS;
        reads.tick(now);
        assertEquals(List.of(new Failure.Behind(new Floor(1, 11), here, better)), patient);
        assertEquals(2, observed.size());
        reads.requestReadIndex(now);
        round2();
        assertEquals(1, patient.size());
    }

    private void round2() {
        reads.confirmed(1, 100);
        reads.applied(0, 100);
    }

    @Test
    void anImpossibleFloorIsRefusedAfterOneRound() {
        List<Object> forged = session(new Floor(1, 11), LONG);
        assertEquals(OptionalLong.of(1), reads.requestReadIndex(now));
        List<Object> later = session(new Floor(1, 12), LONG);
        reads.confirmed(1, 100);
        reads.applied(0, 99);
        assertEquals(List.of(), forged, "what was committed is not applied yet");
        reads.applied(0, 100);
        assertEquals(List.of(new Failure.FutureFloor(new Floor(1, 11), here)), forged);
        assertEquals(List.of(), later, "it came after the round began");
        round(2, 1);
        assertEquals(List.of(new Failure.FutureFloor(new Floor(1, 12), here)), later);
    }

    @Test
    void aFloorOfAnotherEpochIsRefused() {
        Floor before = new Floor(0, 3);
        assertEquals(
                List.of(new Failure.OtherEpoch(before, here)), session(before, LONG), "at once");
        Floor later = new Floor(2, 3);
        List<Object> ahead = session(later, LONG);
        assertEquals(List.of(), ahead, "this node may be the one that has not heard of it");
        round(1, 1);
        assertEquals(List.of(new Failure.OtherEpoch(later, here)), ahead);
    }

    @Test
    void aNodeThatIsFilledWithARestoredStateServesItsSessions() {
        moveTo(new Floor(0, 0));
        List<Object> waits = session(new Floor(1, 12), LONG);
        List<Object> old = session(new Floor(0, 5), LONG);
        moveTo(new Floor(1, 12));
        reads.applied(0, 100);
        assertEquals(shown(), waits);
        assertEquals(List.of(new Failure.OtherEpoch(new Floor(0, 5), here)), old);
    }

    @Test
    void theNumberOfWaitingReadsIsBounded() {
        for (int i = 0; i < 4_096; i++) {
            assertEquals(List.of(), session(new Floor(1, 11), LONG));
        }
        Failure behind = new Failure.Behind(new Floor(1, 11), here, Optional.of(LEADER));
        assertEquals(List.of(behind), session(new Floor(1, 11), LONG));
        assertEquals(4_096, reads.size());
    }

    @Test
    void aBoundedReadIsServedAsALinearizableOneIfNothingIsKnown() {
        List<Object> read = bounded(60_000);
        assertEquals(List.of(), read);
        round(1, 40);
        assertEquals(shownWithin(0), read);
    }

    /** The round may have taken long: what it confirmed is as old as its beginning. */
    @Test
    void freshnessCountsFromBeforeTheRound() {
        bounded(1);
        round(1, 40);
        assertEquals(shownWithin(40), bounded(40));
        assertEquals(OptionalLong.empty(), reads.requestReadIndex(now));
        List<Object> stricter = bounded(39);
        assertEquals(List.of(), stricter);
        round(2, 5);
        assertEquals(shownWithin(0), stricter);
        now += 10 * MS;
        assertEquals(shownWithin(15), bounded(15));
    }

    @Test
    void aConfirmedIndexThatIsNotAppliedMakesNothingFresh() {
        List<Object> read = bounded(1_000);
        reads.requestReadIndex(now);
        reads.confirmed(1, 100);
        reads.applied(0, 99);
        assertEquals(List.of(), read);
        assertEquals(List.of(), bounded(1_000));
        reads.applied(0, 100);
        assertEquals(shownWithin(0), read);
    }

    @Test
    void anOlderRoundThatEndsLateTakesNoFreshnessAway() {
        bounded(1);
        reads.requestReadIndex(now);
        now += 30 * MS;
        bounded(1);
        reads.requestReadIndex(now);
        reads.confirmed(2, 100);
        reads.applied(0, 100);
        reads.confirmed(1, 90);
        reads.applied(0, 100);
        assertEquals(shownWithin(0), bounded(0));
    }

    @Test
    void aLinearizableReadAlsoResetsStaleness() {
        reads.submit(
                now, new ReplicaInput.Read(ReplicaInput.ReadLevel.LINEARIZABLE, new Responses()));
        round(1, 3);
        assertEquals(shownWithin(3), bounded(10));
    }

    /** Its caller has given up, and would find the place taken by a read that nobody waits for. */
    @Test
    void aReadBehindAStalledStoreTimesOut() {
        var read = new Responses();
        reads.submit(now, new ReplicaInput.Read(ReplicaInput.ReadLevel.LINEARIZABLE, read));
        reads.requestReadIndex(now);
        reads.confirmed(1, 100);
        reads.applied(0, 99);
        now += PendingReads.WAIT_NANOS_MAX - 1;
        reads.tick(now);
        assertEquals(List.of(), read.responses);
        reads.tick(++now);
        assertEquals(List.of(new Failure.Overloaded("store")), read.responses);
        assertEquals(List.of(new Failure.Overloaded("store")), observed);
        assertEquals(0, reads.size());
        reads.applied(0, 100);
        assertEquals(1, read.responses.size());
    }

    @Test
    void allWaitingReadsFailOnStop() {
        List<Object> one = session(new Floor(1, 11), LONG);
        List<Object> two = bounded(5);
        reads.refuseAll(new Failure.ShuttingDown());
        assertEquals(List.of(new Failure.ShuttingDown()), one);
        assertEquals(List.of(new Failure.ShuttingDown()), two);
        assertEquals(0, reads.size());
    }
}
