package io.quorate.replica.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorate.core.engine.Effect;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.GroupReplica;
import io.quorate.replica.api.JournalPort;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.journal.JournalQueue.Request;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

final class DiskWatchdogTest {

    private static final long MILLI = 1_000_000;
    private static final GroupId SECOND = new GroupId(2);

    private long now;
    private final GroupScheduler residents = new GroupScheduler(100, () -> now, _ -> {});
    private final JournalPort journal = residents.watched(new JournalBatcher(_ -> {}, () -> false));
    private final List<String> heard = moveIn(GroupId.FIRST);

    /** Returns the disk notifications that the new replica gets, and when. */
    private List<String> moveIn(GroupId group) {
        var stalls = new ArrayList<String>();
        residents.register(
                group,
                new GroupReplica() {
                    @Override
                    public void turn(long begun, Queue<ReplicaInput> inputs) {
                        while (!inputs.isEmpty()) {
                            if (inputs.remove()
                                    instanceof ReplicaInput.DiskStall(boolean isStalled)) {
                                stalls.add(isStalled + " at " + begun / MILLI);
                            }
                        }
                    }

                    @Override
                    public long wakeNanos() {
                        return Long.MAX_VALUE;
                    }

                    @Override
                    public int requestsInFlight() {
                        return 0;
                    }

                    @Override
                    public void refuse(ReplicaInput.Request request) {}
                });
        return stalls;
    }

    private void persist(GroupId group, long ticket) {
        journal.submit(new Request.Persist(group, new Effect.Persist(ticket, List.of())));
    }

    private void run(long millis) {
        long end = now + millis * MILLI;
        residents.pass();
        while (residents.wakeNanos() <= end) {
            now = Math.max(now, residents.wakeNanos());
            residents.pass();
        }
        now = end;
    }

    @Test
    void everyReplicaIsNotifiedOfAStallAfterASecondAndOfItsEnd() {
        persist(GroupId.FIRST, 1);
        run(3_000);
        List<String> late = moveIn(SECOND);
        run(1_000);
        residents.post(GroupId.FIRST, new ReplicaInput.Persisted(1));
        run(5_000);
        assertEquals(List.of("true at 1000", "false at 4000"), heard);
        assertEquals(List.of("true at 3000", "false at 4000"), late);
    }

    @Test
    void aBusyDiskThatMakesProgressIsNotStalled() {
        for (long ticket = 1; ticket < 10; ticket++) {
            persist(GroupId.FIRST, ticket + 1);
            run(900);
            residents.post(GroupId.FIRST, new ReplicaInput.Persisted(ticket));
        }
        assertEquals(List.of(), heard);
    }

    @Test
    void aDiskThatTakesTooLongForEachSyncStaysStalled() {
        for (long ticket = 1; ticket < 10; ticket++) {
            persist(GroupId.FIRST, ticket + 1);
            run(1_500);
            residents.post(GroupId.FIRST, new ReplicaInput.Persisted(ticket));
        }
        assertEquals(List.of("true at 1000"), heard);
    }

    @Test
    void aProcessThatWasPausedDoesNotBlameItsDisk() {
        persist(GroupId.FIRST, 1);
        run(0);
        now += 60_000 * MILLI;
        run(100);
        assertFalse(residents.isDiskStalled());
    }

    @Test
    void recordsThatWaitForSpaceOrBelongToAnEndedGroupAreNoStall() {
        moveIn(SECOND);
        persist(SECOND, 1);
        residents.unregister(SECOND);
        run(5_000);
        residents.postAll(new ReplicaInput.JournalSpace(false));
        persist(GroupId.FIRST, 1);
        run(5_000);
        assertEquals(List.of(), heard);
    }
}
