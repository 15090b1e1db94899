package io.quorate.call.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.engine.GroupId;

import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.LongSupplier;

class ResponseBudgetTest {

    private static final long MIB = 1 << 20;

    private long inBuffers;
    private long looks;
    private long nowNanos;
    private final ResponseBudget room =
            new ResponseBudget(
                    4 * MIB,
                    () -> {
                        looks++;
                        return inBuffers;
                    },
                    () -> nowNanos += 1_000_000);

    @Test
    void buffersAreCheckedOnlyWhenSentBytesReachTheLimit() {
        room.sent(3 * MIB);
        assertTrue(room.hasCapacity());
        assertEquals(0, looks);
        room.sent(MIB);
        assertTrue(room.hasCapacity(), "all of it was taken");
        assertEquals(1, looks);
    }

    @Test
    void aResponseIsNotRefusedWhileAnotherThreadChecksTheBuffers() {
        Queue<Runnable> duringCheck = new ArrayDeque<>();
        LongSupplier emptyBuffers =
                () -> {
                    if (!duringCheck.isEmpty()) duringCheck.remove().run();
                    return 0;
                };
        var budget = new ResponseBudget(4 * MIB, emptyBuffers, () -> 0);
        List<Boolean> answers = new ArrayList<>();
        duringCheck.add(() -> answers.add(budget.hasCapacityFor(MIB)));
        budget.sent(4 * MIB);

        answers.add(budget.hasCapacity());

        assertEquals(List.of(true, true), answers);
    }

    @Test
    void unreadResponsesUseUpTheBudget() {
        room.sent(4 * MIB);
        inBuffers = 4 * MIB;
        assertFalse(room.hasCapacity());
        inBuffers = MIB;
        assertTrue(room.hasCapacity());
    }

    @Test
    void pendingResultsCountUntilTheyAreSent() {
        room.pending(4 * MIB);
        assertFalse(room.hasCapacity());
        room.pending(-4 * MIB);
        assertTrue(room.hasCapacity());
    }

    @Test
    void thereIsOneTickAtATimeAndOnlyWhileTasksWait() {
        List<Runnable> ticks = new ArrayList<>();
        List<String> ran = new ArrayList<>();
        room.setTimer(ticks::add);
        room.pending(4 * MIB);
        assertEquals(List.of(), ticks);
        room.whenAvailable(() -> ran.add("first"));
        room.whenAvailable(() -> ran.add("second"));
        ticks.removeFirst().run();
        assertEquals(1, ticks.size());
        room.pending(-4 * MIB);
        ticks.removeFirst().run();
        assertEquals(List.of("first", "second"), ran);
        ticks.removeFirst().run();
        assertEquals(List.of(), ticks);
    }

    @Test
    void waitersResumeInOrderAsFarAsTheBudgetAllows() {
        room.sent(4 * MIB);
        inBuffers = 4 * MIB;
        List<Integer> told = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            int number = i;
            room.whenAvailable(() -> told.add(number));
        }
        room.tick();
        assertEquals(List.of(), told);
        inBuffers = 2 * MIB;
        room.tick();
        assertEquals(List.of(0, 1), told);
    }

    private ResponseBudget share(int group) {
        return room.shareOf(new GroupId(group));
    }

    private void sendUnread(ResponseBudget share, long bytes) {
        share.sent(bytes);
        share.unread(bytes);
        inBuffers += bytes;
    }

    @Test
    void aGroupLeavesAQuarterToTheOthers() {
        sendUnread(share(2), MIB - 1);
        assertTrue(share(2).mayBeginLarge());
        sendUnread(share(2), 2 * MIB);
        assertFalse(share(2).mayBeginLarge());
        assertTrue(share(2).hasCapacity());
        assertFalse(share(2).isShort());

        sendUnread(share(2), 1);
        assertFalse(share(2).hasCapacity());
        assertTrue(share(2).isShort());
        assertFalse(room.isShort());
        assertTrue(room.hasCapacity());
        assertTrue(share(3).mayBeginLarge());
    }

    @Test
    void aGroupKeepsALittleRoomUntilTheMemoryIsOverrun() {
        sendUnread(room, 4 * MIB);
        assertFalse(share(2).hasCapacityFor(MIB / 4 + 1));
        for (int group = 2; group < 10; group++) {
            assertTrue(share(group).hasCapacityFor(MIB / 4));
            sendUnread(share(group), MIB / 4);
            assertFalse(share(group).hasCapacity());
        }
        assertFalse(share(10).hasCapacity());
    }

    @Test
    void aGroupsTasksDoNotWaitBehindThoseOfAFullGroup() {
        List<String> ran = new ArrayList<>();
        sendUnread(share(2), 4 * MIB);
        share(2).whenAvailable(() -> ran.add("loud"));
        share(3).whenAvailable(() -> ran.add("quiet"));
        room.tick();
        assertEquals(List.of("quiet"), ran);
        sendUnread(share(2), -4 * MIB);
        room.tick();
        assertEquals(List.of("quiet", "loud"), ran);
    }
}
