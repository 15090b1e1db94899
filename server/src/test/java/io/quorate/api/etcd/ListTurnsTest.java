package io.quorate.api.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.call.memory.ResponseBudget;
import io.quorate.core.engine.GroupId;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

final class ListTurnsTest {

    private static final int LOUD = 2;
    private static final int QUIET = 3;

    private final ResponseBudget budget = new ResponseBudget(4 << 20, () -> 0, () -> 0);
    private final ListTurns turns = new ListTurns();
    private final List<String> begun = new ArrayList<>();
    private final Map<String, ListTurns.Turn> lists = new HashMap<>();

    private ResponseBudget share(int keyspace) {
        return budget.shareOf(new GroupId(keyspace));
    }

    private void add(int keyspace, String... names) {
        for (String name : names) {
            lists.put(name, turns.add(keyspace, share(keyspace)));
            var _ = lists.get(name).begun.thenRun(() -> begun.add(name));
        }
    }

    private void endRunning() {
        lists.get(begun.getLast()).end();
    }

    @Test
    void keyspacesTakeTurns() {
        add(LOUD, "a", "b", "c", "d");
        add(QUIET, "x", "y");
        assertEquals(List.of("a"), begun);
        for (int i = 0; i < 6; i++) endRunning();
        assertEquals(List.of("a", "x", "b", "y", "c", "d"), begun);
    }

    @Test
    void aListThatLeavesTheQueueGetsNoTurnAndGivesNone() {
        add(LOUD, "a", "b", "c");
        lists.get("b").end();
        assertEquals(List.of("a"), begun);
        endRunning();
        assertEquals(List.of("a", "c"), begun);
    }

    @Test
    void aKeyspaceIsSkippedUntilItsClientsRead() {
        add(LOUD, "a", "b");
        share(LOUD).unread(1 << 20);
        endRunning();
        budget.tick();
        add(QUIET, "x");
        endRunning();
        assertEquals(List.of("a", "x"), begun);
        assertTrue(share(LOUD).isShort());

        share(LOUD).unread(-(1 << 20));
        budget.tick();
        assertEquals(List.of("a", "x", "b"), begun);
    }
}
