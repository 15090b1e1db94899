package io.quorate.boot.console;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.boot.TestNodes;
import io.quorate.boot.config.KvdConfig;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** What the console of a node in this process says about the other members. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ClusterConsoleTest {

    private static final Pattern SECOND = Pattern.compile("\\{\"id\":\"n2\",\"address\":[^}]*}");

    private TestNodes nodes;

    @BeforeEach
    void prepare(@TempDir Path directory) throws IOException {
        nodes = new TestNodes(directory, 3);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void aMemberAtWhoseAddressAnotherAnswersIsNotUp() throws Exception {
        KvdConfig first = nodes.start(1);
        nodes.start(2, "--advertise-client=" + first.addresses().clientListen());

        URI events = URI.create("http://" + first.addresses().httpListen() + "/console/events");
        try (var lines =
                new BufferedReader(
                        new InputStreamReader(
                                events.toURL().openStream(), StandardCharsets.UTF_8))) {
            String member =
                    lines.lines()
                            .flatMap(line -> SECOND.matcher(line).results())
                            .map(MatchResult::group)
                            .filter(said -> said.contains("\"up\":true") || said.contains("n1"))
                            .findFirst()
                            .orElseThrow();
            assertTrue(member.contains("\"up\":false"), member);
            assertTrue(member.contains("\"why\":\"n1 answers at its address\""), member);
            assertFalse(member.contains("\"role\""), member);
        }
        String stats = nodes.http(1, "GET /console/stats HTTP/1.1");
        assertTrue(stats.contains("{\"id\":\"n2\",\"why\":\"n1 answers at its address\"}"), stats);
    }
}
