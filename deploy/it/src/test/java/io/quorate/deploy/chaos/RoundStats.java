package io.quorate.deploy.chaos;

import io.quorate.verify.History;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The statistics of a round, or of many together; a line of text each, so that a campaign can
 * resume.
 *
 * @param rounds how many
 * @param kills of members
 * @param killsOfLeaders of those, of members that led
 * @param written writes of new keys that were acknowledged
 * @param checked operations of the mixed clients
 * @param quorumOperations operations in the quorum keyspace
 * @param increments increments
 * @param gapsMillis from the kill of a leader to an acknowledged write, ascending
 */
record RoundStats(
        int rounds,
        long kills,
        long killsOfLeaders,
        long written,
        long checked,
        long quorumOperations,
        long increments,
        List<Double> gapsMillis) {

    static final RoundStats NOTHING = new RoundStats(0, 0, 0, 0, 0, 0, 0, List.of());

    static RoundStats of(ChaosRound.Result result) {
        Timeline timeline = result.timeline();
        return new RoundStats(
                1,
                timeline.kills(),
                timeline.killsOfLeaders().size(),
                timeline.acknowledgedSoFar(),
                result.seen().values().stream().mapToLong(History::size).sum(),
                result.quorumOperations(),
                result.increments(),
                timeline.gapsMillis());
    }

    RoundStats plus(RoundStats other) {
        return new RoundStats(
                rounds + other.rounds,
                kills + other.kills,
                killsOfLeaders + other.killsOfLeaders,
                written + other.written,
                checked + other.checked,
                quorumOperations + other.quorumOperations,
                increments + other.increments,
                Stream.concat(gapsMillis.stream(), other.gapsMillis.stream()).sorted().toList());
    }

    /** Whether so many were killed, and so many that led, as each round's schedule says. */
    boolean hasExpectedKills() {
        return kills >= (long) rounds * FaultSchedule.KILLS_MIN
                && killsOfLeaders >= (long) rounds * FaultSchedule.KILLS_OF_LEADERS_MIN;
    }

    /** As a line. */
    String line() {
        String gaps =
                gapsMillis.stream()
                        .map(gap -> String.format(Locale.ROOT, "%.1f", gap))
                        .collect(Collectors.joining(","));
        return String.join(
                " ",
                Long.toString(kills),
                Long.toString(killsOfLeaders),
                Long.toString(written),
                Long.toString(checked),
                Long.toString(quorumOperations),
                Long.toString(increments),
                "gaps:" + gaps);
    }

    /** A round's statistics from its line. */
    static RoundStats parse(String line) {
        String[] words = line.split(" ", -1);
        String gaps = words[6].substring("gaps:".length());
        return new RoundStats(
                1,
                Long.parseLong(words[0]),
                Long.parseLong(words[1]),
                Long.parseLong(words[2]),
                Long.parseLong(words[3]),
                Long.parseLong(words[4]),
                Long.parseLong(words[5]),
                gaps.isEmpty()
                        ? List.of()
                        : Arrays.stream(gaps.split(",")).map(Double::valueOf).toList());
    }

    /** In words, with what the gaps were: a report, since a machine may have much else to do. */
    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%d rounds, %d kills, %d of leaders; %d writes kept, %d operations judged and %d"
                        + " in a quorum keyspace, %d increments counted once; from a leader's kill"
                        + " to a write: %s",
                rounds,
                kills,
                killsOfLeaders,
                written,
                checked,
                quorumOperations,
                increments,
                gaps());
    }

    private String gaps() {
        if (gapsMillis.isEmpty()) return "not measured";
        return String.format(
                Locale.ROOT,
                "median %.0f ms, longest %.0f ms, of %d",
                gapsMillis.get(gapsMillis.size() / 2),
                gapsMillis.getLast(),
                gapsMillis.size());
    }
}
