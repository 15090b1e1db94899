package io.quorate.boot.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorate.core.engine.GroupId;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;

final class KvdConfigTest {

    @Test
    void otherGroupsThanTheFirstMultiplyTheDefaultTimes() {
        var run =
                assertInstanceOf(
                        KvdCommandLine.Action.Run.class, KvdCommandLine.read(List.of(), Map.of()));
        KvdConfig.Consensus ofOthers = run.config().consensus().forGroup(new GroupId(2));
        assertEquals(Duration.ofMillis(1200), ofOthers.electionTimeout());
        assertEquals(Duration.ofMillis(200), ofOthers.heartbeat());
    }
}
