package io.quorate.boot.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.boot.HostProcess;
import io.quorate.boot.Node;
import io.quorate.boot.NodeFlags;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.exit.StartupException;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** What the console of a node in this process says about the other members. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ClusterConsoleTest {

    private static final Pattern SECOND = Pattern.compile("\\{\"id\":\"n2\",\"address\":[^}]*}");

    private final List<Throwable> fatal = new CopyOnWriteArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    @TempDir Path directory;

    private KvdConfig start(List<String> flags) throws StartupException {
        KvdConfig config = NodeFlags.config(flags);
        nodes.add(Node.start(config, HostProcess.dedicated(fatal::add)));
        return config;
    }

    @AfterEach
    void stop() {
        nodes.forEach(Node::close);
        assertEquals(List.of(), fatal);
    }

    @Test
    void aMemberAtWhoseAddressAnotherAnswersIsNotUp() throws Exception {
        List<List<String>> three = NodeFlags.ofCluster(directory, 3);
        KvdConfig first = start(three.get(0));
        var second = new ArrayList<>(three.get(1));
        second.add("--advertise-client=" + first.addresses().clientListen());
        start(second);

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
    }
}
