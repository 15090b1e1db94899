package io.quorate.cli.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.cli.KvctlRun;
import io.quorate.fake.FakeCluster;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.Map;

@Timeout(60)
final class WatchCommandTest {

    private final FakeCluster cluster = new FakeCluster(1);

    @AfterEach
    void stop() {
        cluster.close();
    }

    private KvctlRun kvctl(String... args) {
        var environment = Map.of("KVCTL_ENDPOINTS", cluster.member(1).address());
        return KvctlRun.with(environment, new byte[0], args);
    }

    @Test
    void waitingForACountEndsAtTheTimeout() {
        kvctl("put", "a", "1");
        KvctlRun late =
                kvctl("--timeout", "2s", "watch", "--prefix", "", "--from", "1", "--count", "2");
        assertEquals(3, late.code(), late.err());
        assertEquals(2, kvctl("watch", "a", "--count", "0").code());
    }
}
