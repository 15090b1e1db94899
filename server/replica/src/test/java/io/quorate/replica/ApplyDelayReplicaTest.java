package io.quorate.replica;

import static io.quorate.replica.CorruptionReplicaTest.follower;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.DigestReports;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.WatchSelector;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.watch.RecordingSink;

import org.junit.jupiter.api.Test;

import java.util.Optional;

/** A follower delays applying entries, and no client can tell. */
final class ApplyDelayReplicaTest {

    /** The follower knows of a commit after so many milliseconds. */
    private static final int NOTICE_MILLIS = 10;

    private static final Optional<String> FIRST = Optional.of("first");
    private static final Optional<String> SECOND = Optional.of("second");

    private ReplicaCluster cluster;
    private ReplicaMember follower;

    /** The follower has just applied a batch. */
    private void begin(GroupId group) {
        cluster =
                new ReplicaCluster(
                        group, 3, _ -> ReplicaLimits.defaults(), CorruptionReplicaTest::engine);
        follower = follower(cluster);
        cluster.run(200);
        put("first");
        assertEquals(FIRST, follower.get("k"));
    }

    private void begin() {
        begin(new GroupId(2));
    }

    private void put(String value) {
        cluster.putUntilDone("k", value);
        cluster.run(NOTICE_MILLIS);
    }

    @Test
    void entriesAfterABatchWaitForATenthOfASecond() {
        begin();
        put("second");
        cluster.disturb(_ -> ReplicaCluster.Fate.LOST); // No heartbeat gives it a turn.
        cluster.run(60);
        assertEquals(FIRST, follower.get("k"));
        cluster.run(30);
        assertEquals(SECOND, follower.get("k"));
    }

    @Test
    void theLeaderRespondsAtOnce() {
        begin();
        RecordedWrite written = cluster.put(cluster.leader(), "k", "second");
        cluster.run(5);
        assertTrue(written.isDone());
    }

    @Test
    void theEntriesOfGroupOneNeverWait() {
        begin(GroupId.FIRST);
        put("second");
        assertEquals(SECOND, follower.get("k"));
    }

    @Test
    void enoughBytesEndTheWait() {
        begin();
        String third = "v".repeat(ApplyDelay.BYTES_MAX / 3);
        put(third);
        put(third);
        assertEquals(FIRST, follower.get("k"));
        put(third);
        assertEquals(Optional.of(third), follower.get("k"));
    }

    @Test
    void aComparisonEndsTheWait() {
        begin();
        put("second");
        Bytes compare = CommandCodec.encode(new Command.CompareDigests(DigestReports.NONE));
        cluster.leader().post(new ReplicaInput.Write(compare, new RecordedWrite()));
        cluster.run(2 * NOTICE_MILLIS);
        assertEquals(SECOND, follower.get("k"));
    }

    @Test
    void anEventualReadSeesTheEntriesThatWait() {
        begin();
        put("second");
        var read = new RecordedRead("k");
        follower.post(new ReplicaInput.Read(ReplicaInput.ReadLevel.EVENTUAL, read));
        cluster.step();
        assertEquals(SECOND, read.value());
    }

    @Test
    void entriesDoNotWaitWhileAReadDoes() {
        begin();
        cluster.putUntilDone("k", "second");
        var read = new RecordedRead("k");
        follower.post(new ReplicaInput.Read(ReplicaInput.ReadLevel.LINEARIZABLE, read));
        cluster.run(NOTICE_MILLIS);
        assertEquals(SECOND, read.value());
    }

    @Test
    void entriesDoNotWaitWhileSomebodyWatches() {
        begin();
        var key = WatchSelector.allOf(KeySpan.ofKey(Keyspaces.DEFAULT, Bytes.utf8("k")));
        assertTrue(
                follower.watches()
                        .open(key, 0, Long.MAX_VALUE / 2, new RecordingSink(1))
                        .isPresent());
        put("second");
        assertEquals(SECOND, follower.get("k"));
    }
}
