package io.quorate.replica.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.GroupReplica;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.journal.JournalQueue.Request;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;

final class JournalBatcherTest {

    private final List<List<Request>> transferred = new ArrayList<>();
    private long now;
    private long turnNanos;
    private final GroupScheduler residents = new GroupScheduler(100, () -> now, _ -> {});
    private final JournalBatcher posts =
            new JournalBatcher(transferred::add, residents::hasTurnsLeft);

    /** Posts one release in each turn. */
    private final class Releaser implements GroupReplica {
        private final GroupId group;

        Releaser(GroupId group) {
            this.group = group;
        }

        @Override
        public void turn(long begun, Queue<ReplicaInput> inputs) {
            inputs.clear();
            posts.submit(new Request.Release(group, 1));
            now += turnNanos;
        }

        @Override
        public long wakeNanos() {
            return Long.MAX_VALUE;
        }

        @Override
        public boolean leads() {
            return false;
        }

        @Override
        public int requestsInFlight() {
            return 0;
        }

        @Override
        public void refuse(ReplicaInput.Request request) {
            throw new AssertionError(request);
        }
    }

    private void passOverThreeGroups() {
        for (int number = 1; number <= 3; number++) {
            residents.register(new GroupId(number), new Releaser(new GroupId(number)));
        }
        residents.pass();
    }

    private static List<Request> releasesOf(int... groups) {
        return IntStream.of(groups)
                .<Request>mapToObj(group -> new Request.Release(new GroupId(group), 1))
                .toList();
    }

    @Test
    void theLastTurnOfAPassFlushesTheWholeBatch() {
        passOverThreeGroups();
        assertEquals(List.of(releasesOf(1, 2, 3)), transferred);
    }

    /** The journal is told to remove a group right after its last turn. */
    @Test
    void afterAPassThatRanOutOfTimeNothingIsHeldBack() {
        turnNanos = 3_000_000;
        passOverThreeGroups();
        posts.flush();
        residents.unregister(new GroupId(3));
        assertEquals(List.of(releasesOf(1, 2), releasesOf(3)), transferred);
    }
}
