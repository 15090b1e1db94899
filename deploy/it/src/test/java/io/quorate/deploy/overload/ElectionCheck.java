package io.quorate.deploy.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * With {@code -Dquorate.elections=none}, members have the shipped timeouts, and a leader may change
 * only by a transfer. That needs a machine with no other work, so by default this only prints.
 */
final class ElectionCheck {

    private static final boolean IS_ON = "none".equals(System.getProperty("quorate.elections"));

    private static final String OF_GROUP = "NodeEvents (?:group=(\\d+) )?";
    private static final Pattern LEADER = Pattern.compile(OF_GROUP + "role=LEADER term=(\\d+)");
    private static final Pattern HANDOVER =
            Pattern.compile(OF_GROUP + "campaign term=(\\d+) why=\\S+ hands over");

    private ElectionCheck() {}

    static LocalCluster start(String test, int size) {
        return IS_ON
                ? LocalCluster.startedWithShippedTimeouts(test, size)
                : LocalCluster.started(test, size);
    }

    /**
     * Reads the members' logs. Each group may elect its first leader. A transfer ends the old
     * leader's term, so the next election belongs to it, whoever wins.
     */
    static void verify(LocalCluster cluster, String replay) {
        Map<String, NavigableSet<Long>> handedOver = new HashMap<>();
        Map<String, NavigableSet<Long>> led = new HashMap<>();
        for (KvdNode node : cluster.nodes()) {
            collect(node, HANDOVER, handedOver);
            collect(node, LEADER, led);
        }
        assertFalse(led.isEmpty(), "the logs name no leader");
        int transfers = 0;
        List<String> others = new ArrayList<>();
        for (var group : led.entrySet()) {
            NavigableSet<Long> asked = handedOver.getOrDefault(group.getKey(), new TreeSet<>());
            for (long term : group.getValue().tailSet(group.getValue().first(), false)) {
                if (asked.subSet(group.getValue().lower(term), false, term, true).isEmpty())
                    others.add("term " + term + " of group " + group.getKey());
                else transfers++;
            }
        }
        System.out.printf(
                "%d groups, %d transfers, %d other elections%n",
                led.size(), transfers, others.size());
        if (IS_ON) assertEquals(List.of(), others, replay);
    }

    private static void collect(
            KvdNode node, Pattern event, Map<String, NavigableSet<Long>> terms) {
        for (Matcher line = event.matcher(node.log()); line.find(); ) {
            String group = Objects.requireNonNullElse(line.group(1), "1");
            terms.computeIfAbsent(group, _ -> new TreeSet<>()).add(Long.parseLong(line.group(2)));
        }
    }
}
