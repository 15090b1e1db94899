package io.quorate.replica.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.Arrival;
import io.quorate.replica.Failure;
import io.quorate.replica.Resident;
import io.quorate.replica.Standing;
import io.quorate.replica.WriteAnswer;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

final class ResidentsTest {

    private static final GroupId SECOND = new GroupId(2);
    private static final int REQUESTS_MAX = 400;
    private static final Arrival MAIL = new Arrival.Persisted(1);

    private final List<String> turns = new ArrayList<>();
    private final List<Failure> refusals = new ArrayList<>();
    private long now = -1_000;
    private final Residents residents = new Residents(REQUESTS_MAX, () -> now, _ -> {});
    private final Sleeper first = moveIn(GroupId.FIRST, 100);
    private final Sleeper second = moveIn(SECOND, 30);

    /** Records its turns, responds to no request, and sleeps for a fixed time. */
    private final class Sleeper implements Resident {
        private final GroupId group;
        private final long sleepNanos;
        private long turnNanos;
        private int requests;
        private boolean leads;

        Sleeper(GroupId group, long sleepNanos) {
            this.group = group;
            this.sleepNanos = sleepNanos;
        }

        @Override
        public void turn(long begun, Queue<Arrival> arrivals) {
            turns.add(
                    group.value()
                            + " "
                            + arrivals.stream()
                                    .map(each -> each.getClass().getSimpleName())
                                    .toList());
            while (!arrivals.isEmpty()) {
                if (arrivals.remove() instanceof Arrival.Request) requests++;
            }
            now += turnNanos;
        }

        @Override
        public long wakeNanos() {
            return now + sleepNanos;
        }

        @Override
        public boolean leads() {
            return leads;
        }

        @Override
        public int requestsInFlight() {
            return requests;
        }

        @Override
        public void refuse(Arrival.Request request) {
            request.refuse(new Failure.Overloaded("mailbox"));
        }
    }

    private Sleeper moveIn(GroupId group, long sleepNanos) {
        var sleeper = new Sleeper(group, sleepNanos);
        residents.moveIn(group, sleeper);
        pass();
        return sleeper;
    }

    private List<String> pass() {
        turns.clear();
        residents.pass();
        return turns;
    }

    private void ask(GroupId group, int times) {
        var answer =
                new WriteAnswer() {
                    @Override
                    public void done(Outcome outcome, Standing standing) {}

                    @Override
                    public void failed(Failure failure) {
                        refusals.add(failure);
                    }
                };
        for (int i = 0; i < times; i++)
            residents.post(group, new Arrival.Write(Bytes.EMPTY, answer));
    }

    @Test
    void onlyMailOrItsTimeBringsAResidentATurn() {
        assertEquals(List.of(), pass());
        assertEquals(now + 30, residents.wakeNanos());
        now += 30;
        residents.post(GroupId.FIRST, MAIL);
        assertEquals(List.of("1 [Persisted]", "2 [Tick]"), pass());
    }

    @Test
    void aBusyResidentGetsItsTickBehindItsMail() {
        now += 30;
        residents.post(SECOND, MAIL);
        assertEquals(List.of("2 [Persisted, Tick]"), pass());
    }

    @Test
    void aLongTurnEndsThePassAndTheOthersComeFirstInTheNext() {
        first.turnNanos = 5_000_000;
        residents.postAll(MAIL);
        assertEquals(List.of("1 [Persisted]"), pass());
        assertTrue(residents.wakeNanos() <= now);
        residents.post(GroupId.FIRST, MAIL);
        assertEquals(List.of("2 [Persisted, Tick]", "1 [Persisted]"), pass());
    }

    @Test
    void aNewResidentLearnsOfConnectedPeersAndOfAFullDisk() {
        for (String peer : List.of("n2", "n3"))
            residents.postAll(new Arrival.Met(new NodeId(peer), 1, 1));
        residents.postAll(new Arrival.PeerClosed(new NodeId("n3")));
        residents.postAll(new Arrival.JournalRoom(false));
        moveIn(new GroupId(3), 1);
        assertEquals("3 [Met, JournalRoom, Tick]", turns.getLast());
    }

    @Test
    void aGroupThatHasTakenAllRequestsLeavesTheOthersTheirShares() {
        ask(SECOND, REQUESTS_MAX + 1);
        pass();
        ask(GroupId.FIRST, 3);
        pass();
        assertEquals(
                List.of(2, REQUESTS_MAX, 2),
                List.of(first.requests, second.requests, refusals.size()));
    }

    @Test
    void aResidentThatMovesOutIsStoppedAndGivesItsRequestsBack() {
        ask(SECOND, 1);
        residents.moveOut(SECOND);
        assertEquals("2 [Write, Stop]", turns.getLast());
        ask(SECOND, 1);
        residents.post(SECOND, MAIL);
        assertEquals(List.of(), pass());
        assertEquals(0, residents.requests());
        assertEquals(List.of(new Failure.NotLeader(Optional.empty())), refusals);
    }

    @Test
    void aNodeThatRefusesEverybodyTicksOnlyItsLeaders() {
        second.leads = true;
        residents.refuseAll(Optional.of(new Failure.ShuttingDown()));
        now += 100;
        assertEquals(List.of("2 [Tick]"), pass());
        residents.refuseAll(Optional.empty());
        assertEquals(List.of("1 [Tick]"), pass());
    }
}
