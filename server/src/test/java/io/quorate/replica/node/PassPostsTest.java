package io.quorate.replica.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.engine.GroupId;
import io.quorate.replica.Arrival;
import io.quorate.replica.Resident;
import io.quorate.replica.journal.JournalWork.Post;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;

final class PassPostsTest {

    private final List<List<Post>> handedOver = new ArrayList<>();
    private long now;
    private long turnNanos;
    private final Residents residents = new Residents(100, () -> now, _ -> {});
    private final PassPosts posts = new PassPosts(handedOver::add, residents::hasTurnsLeft);

    /** Posts one release in each turn. */
    private final class Releaser implements Resident {
        private final GroupId group;

        Releaser(GroupId group) {
            this.group = group;
        }

        @Override
        public void turn(long begun, Queue<Arrival> arrivals) {
            arrivals.clear();
            posts.release(group, 1);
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
        public void refuse(Arrival.Request request) {
            throw new AssertionError(request);
        }
    }

    private void passOverThreeGroups() {
        for (int number = 1; number <= 3; number++) {
            residents.moveIn(new GroupId(number), new Releaser(new GroupId(number)));
        }
        residents.pass();
    }

    private static List<Post> releasesOf(int... groups) {
        return IntStream.of(groups)
                .<Post>mapToObj(group -> new Post.Release(new GroupId(group), 1))
                .toList();
    }

    @Test
    void theLastTurnOfAPassHandsOverWhatAllHavePosted() {
        passOverThreeGroups();
        assertEquals(List.of(releasesOf(1, 2, 3)), handedOver);
    }

    /** The journal is told to remove a group right after its last turn. */
    @Test
    void afterAPassThatRanOutOfTimeNothingIsHeldBack() {
        turnNanos = 3_000_000;
        passOverThreeGroups();
        posts.handOver();
        residents.moveOut(new GroupId(3));
        assertEquals(List.of(releasesOf(1, 2), releasesOf(3)), handedOver);
    }
}
