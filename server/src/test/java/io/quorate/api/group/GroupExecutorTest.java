package io.quorate.api.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

final class GroupExecutorTest {

    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final GroupExecutor loud = new GroupExecutor(pool::add);
    private final List<String> ran = new ArrayList<>();

    @Test
    void aReadDoesNotQueueBehindAllReadsOfAnotherGroup() {
        for (String read : List.of("a", "b", "c", "d")) loud.execute(() -> ran.add(read));
        new GroupExecutor(pool::add).execute(() -> ran.add("quiet"));
        while (!pool.isEmpty()) pool.remove().run();
        assertEquals(List.of("a", "b", "quiet", "c", "d"), ran);

        for (String read : List.of("e", "f", "g")) loud.execute(() -> ran.add(read));
        assertEquals(GroupExecutor.RUNNING_MAX, pool.size());
    }
}
