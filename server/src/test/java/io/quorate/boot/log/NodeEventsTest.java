package io.quorate.boot.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.quorate.adapter.metrics.DigestMetrics;
import io.quorate.adapter.metrics.NodeMetrics;
import io.quorate.boot.console.RecentEvents;
import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.GroupId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

import java.util.List;

@Isolated
final class NodeEventsTest {

    private static final NodeId N1 = new NodeId("n1");

    @Test
    void allGroupsShareOneLoggerAndTheirLinesNameThem() {
        var logger = (Logger) LoggerFactory.getLogger(NodeEvents.class);
        var lines = new ListAppender<ILoggingEvent>();
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.WARN);
        var metrics = new NodeMetrics(N1, "0.1.0");
        try {
            for (GroupId group : List.of(GroupId.FIRST, new GroupId(7))) {
                new NodeEvents(
                                group,
                                EngineKind.RAFT,
                                new RecentEvents(),
                                metrics,
                                new DigestMetrics(metrics),
                                _ -> {})
                        .event(new Event.MalformedMessage(N1, "empty"));
            }
        } finally {
            logger.setLevel(null);
            logger.detachAppender(lines);
            metrics.close();
        }
        assertEquals(
                List.of("dropped from=n1 why=empty", "group=7 dropped from=n1 why=empty"),
                lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList());
    }
}
