package io.quorate.deploy.harness;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads from the members' logs for how long group 1 had no leader that a majority knew. Asking the
 * members would also measure the stalls of the busy process that asks.
 */
public final class LeaderlessTime {

    private static final Pattern LEADER =
            Pattern.compile("(?m)^(\\S+Z) INFO .*NodeEvents leader=(\\S+) term=\\d+$");

    private record Change(Instant at, KvdNode node, boolean knowsLeader) {}

    private LeaderlessTime() {}

    /** The longest such time since the first election, up to now. */
    public static Duration longest(List<KvdNode> nodes) {
        List<Change> changes =
                nodes.stream()
                        .flatMap(LeaderlessTime::changes)
                        .sorted(Comparator.comparing(Change::at))
                        .toList();
        Set<KvdNode> knowing = new HashSet<>();
        Optional<Instant> lost = Optional.empty();
        Duration longest = Duration.ZERO;
        for (Change change : changes) {
            boolean wasLed = knowing.size() > nodes.size() / 2;
            if (change.knowsLeader()) knowing.add(change.node());
            else knowing.remove(change.node());
            longest = longer(longest, lost, change.at());
            if (knowing.size() > nodes.size() / 2) lost = Optional.empty();
            else if (wasLed) lost = Optional.of(change.at());
        }
        if (changes.isEmpty()) throw new AssertionError("the logs name no leader");
        return longer(longest, lost, Instant.now());
    }

    private static Duration longer(Duration longest, Optional<Instant> lost, Instant until) {
        return lost.map(since -> Duration.between(since, until))
                .filter(gap -> gap.compareTo(longest) > 0)
                .orElse(longest);
    }

    private static Stream<Change> changes(KvdNode node) {
        return LEADER.matcher(node.log())
                .results()
                .map(line ->
                        new Change(
                                Instant.parse(line.group(1)), node, !line.group(2).equals("none")));
    }
}
