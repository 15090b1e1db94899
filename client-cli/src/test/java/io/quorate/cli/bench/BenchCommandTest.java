package io.quorate.cli.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.cli.KvctlRun;
import io.quorate.fake.Behaviour;
import io.quorate.fake.FakeCluster;
import io.quorate.v1.ErrorReason;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The exit code of {@code kvctl bench} when it cannot store all its keys. */
final class BenchCommandTest {

    private final FakeCluster cluster = new FakeCluster(1);

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** The first request is a read, which shows the kind of the keyspace. */
    private KvctlRun bench(String verb, int keys, Behaviour firstPut) {
        cluster.member(1).script(new Behaviour.Serve(), firstPut);
        return KvctlRun.at(cluster.member(1), "bench", verb, "--keys", Integer.toString(keys));
    }

    @ParameterizedTest
    @ValueSource(strings = {"load", "get"})
    void aLoadThatStoredSomeKeysDoesNotSayThatNothingWasChanged(String verb) {
        KvctlRun ran = bench(verb, 3, Behaviour.refuse(ErrorReason.INVALID));
        assertEquals(2, cluster.keyCount());
        assertEquals(4, ran.code(), ran.err());
    }

    @Test
    void aLoadWhoseAnswerIsLostMayHaveStoredItsKey() {
        KvctlRun ran = bench("load", 1, Behaviour.loseTrack());
        assertEquals(4, ran.code(), ran.err());
    }

    @Test
    void aLoadThatStoredNothingSaysSo() {
        KvctlRun ran = bench("load", 1, Behaviour.refuse(ErrorReason.INVALID));
        assertEquals(0, cluster.keyCount());
        assertEquals(3, ran.code(), ran.err());
    }
}
