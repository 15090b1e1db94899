package io.quorate.replica.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LeadershipCheck;
import io.quorate.core.engine.PeerMessage;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.GroupReplica;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

final class GroupSchedulerTest {

    private static final GroupId SECOND = new GroupId(2);
    private static final int REQUESTS_MAX = 400;
    private static final ReplicaInput MAIL = new ReplicaInput.Persisted(1);

    private final List<String> turns = new ArrayList<>();
    private final List<Failure> refusals = new ArrayList<>();
    private long now = -1_000;
    private final GroupScheduler scheduler = new GroupScheduler(REQUESTS_MAX, () -> now, _ -> {});
    private final Sleeper first = moveIn(GroupId.FIRST, 100);
    private final Sleeper second = moveIn(SECOND, 30);

    /** Records its turns, responds to no request, and sleeps for a fixed time. */
    private final class Sleeper implements GroupReplica {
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
        public void turn(long begun, Queue<ReplicaInput> inputs) {
            turns.add(
                    group.value()
                            + " "
                            + inputs.stream()
                                    .map(each -> each.getClass().getSimpleName())
                                    .toList());
            while (!inputs.isEmpty()) {
                if (inputs.remove() instanceof ReplicaInput.Request) requests++;
            }
            now += turnNanos;
        }

        @Override
        public boolean handleAtOnce(NodeId from, PeerMessage message) {
            return message instanceof LeadershipCheck;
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
        public void refuse(ReplicaInput.Request request) {
            request.refuse(new Failure.Overloaded("mailbox"));
        }
    }

    private Sleeper moveIn(GroupId group, long sleepNanos) {
        var sleeper = new Sleeper(group, sleepNanos);
        scheduler.register(group, sleeper);
        pass();
        return sleeper;
    }

    private List<String> pass() {
        turns.clear();
        scheduler.pass();
        return turns;
    }

    /** A tick is how an idle replica learns that a promotion has frozen its node. */
    @Test
    void aTickReachesANumberedReplicaByItsGroupAndAJournalsReplyDoesNot() {
        var third = new GroupId(3);
        scheduler.register(
                third, third.logOf(new NodeId("n1").replica(7)), new Sleeper(third, 1_000));
        scheduler.pass();
        turns.clear();

        scheduler.post(third, MAIL);
        scheduler.post(third, new ReplicaInput.Tick());
        scheduler.pass();

        assertEquals(List.of("3 [Tick]"), turns);
    }

    @Test
    void aMessageThatNeedsNoTurnGetsNoneButOvertakesNoOtherInput() {
        var check = new ReplicaInput.FromPeer(new NodeId("n2"), new LeadershipCheck.Request(1, 1));
        scheduler.post(GroupId.FIRST, check);
        scheduler.post(SECOND, MAIL);
        scheduler.post(SECOND, check);
        assertEquals(List.of("2 [Persisted, FromPeer]"), pass());
    }

    private void ask(GroupId group, int times) {
        var response =
                new WriteCallback() {
                    @Override
                    public void done(Outcome outcome, ReplicaPosition standing) {}

                    @Override
                    public void failed(Failure failure) {
                        refusals.add(failure);
                    }
                };
        for (int i = 0; i < times; i++)
            scheduler.post(group, new ReplicaInput.Write(Bytes.EMPTY, response));
    }

    @Test
    void aReplicaGetsATurnOnlyForInputOrItsTimer() {
        assertEquals(List.of(), pass());
        assertEquals(now + 30, scheduler.wakeNanos());
        now += 30;
        scheduler.post(GroupId.FIRST, MAIL);
        assertEquals(List.of("1 [Persisted]", "2 [Tick]"), pass());
    }

    @Test
    void aBusyReplicaGetsItsTickAfterItsInputs() {
        now += 30;
        scheduler.post(SECOND, MAIL);
        assertEquals(List.of("2 [Persisted, Tick]"), pass());
    }

    @Test
    void aLongTurnEndsThePassAndTheOthersComeFirstInTheNext() {
        first.turnNanos = 5_000_000;
        scheduler.postAll(MAIL);
        assertEquals(List.of("1 [Persisted]"), pass());
        assertTrue(scheduler.wakeNanos() <= now);
        scheduler.post(GroupId.FIRST, MAIL);
        assertEquals(List.of("2 [Persisted, Tick]", "1 [Persisted]"), pass());
    }

    @Test
    void aNewReplicaLearnsOfConnectedPeersAndOfAFullDisk() {
        for (String peer : List.of("n2", "n3"))
            scheduler.postAll(new ReplicaInput.PeerConnected(new NodeId(peer), 1, 1));
        scheduler.postAll(new ReplicaInput.PeerClosed(new NodeId("n3")));
        scheduler.postAll(new ReplicaInput.JournalSpace(false));
        moveIn(new GroupId(3), 1);
        assertEquals("3 [PeerConnected, JournalSpace, Tick]", turns.getLast());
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
    void anUnregisteredReplicaIsStoppedAndReleasesItsRequests() {
        ask(SECOND, 1);
        scheduler.unregister(SECOND);
        assertEquals("2 [Write, Stop]", turns.getLast());
        ask(SECOND, 1);
        scheduler.post(SECOND, MAIL);
        assertEquals(List.of(), pass());
        assertEquals(0, scheduler.requests());
        assertEquals(List.of(new Failure.NotLeader(Optional.empty())), refusals);
    }

    @Test
    void aNodeThatRefusesEverybodyTicksOnlyItsLeaders() {
        second.leads = true;
        scheduler.refuseAll(Optional.of(new Failure.ShuttingDown()));
        now += 100;
        assertEquals(List.of("2 [Tick]"), pass());
        scheduler.refuseAll(Optional.empty());
        assertEquals(List.of("1 [Tick]"), pass());
    }
}
