package io.quorate.replica.dynamo.sim;

import io.quorate.simulation.Slice;
import io.quorate.simulation.TimeBudget;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Many seeds of the simulator of rings. Only the nightly tier and the soak run it. System
 * properties:
 *
 * <pre>
 *   quorum.firstSeed  quorate.seed, or 1. From 1,000,000 on, seeds have all features
 *   quorum.seeds      50,000 if nothing is said
 *   quorate.minutes   a {@link TimeBudget} in place of that count
 *   slice             a {@link Slice} of them
 *   quorum.progress   a file with the first seed that has not passed; a run goes on from there
 *   quorum.trace      true: prints every message, reply, fault and store
 * </pre>
 */
final class RingCampaign {

    private static final int FAILURES_MAX = 10;

    static String replay(long seed) {
        return "again: mvn test -Dtest=RingCampaign"
                + " -Dquorum.trace=true -Dquorum.seeds=1 -Dquorum.firstSeed="
                + seed;
    }

    @Test
    void everySeedKeepsEveryPromise() throws IOException {
        long base = Long.getLong("quorum.firstSeed", Long.getLong("quorate.seed", 1));
        int seeds = Integer.getInteger("quorum.seeds", 50_000);
        long first = base + Slice.chosen().start(seeds);
        long end = base + Slice.chosen().end(seeds);
        Optional<Path> progress =
                Optional.ofNullable(System.getProperty("quorum.progress")).map(Path::of);
        if (progress.filter(Files::exists).isPresent())
            first = Long.parseLong(Files.readString(progress.orElseThrow()).strip());
        Map<String, Long> tally = new TreeMap<>();
        List<AssertionError> failures = new ArrayList<>();
        var budget = TimeBudget.start();
        for (long seed = first;
                budget.allowsAnother(end - first) && failures.size() < FAILURES_MAX;
                seed++) {
            try {
                RingSimulation.run(seed, tally);
                tally.merge("passed", 1L, Long::sum);
            } catch (AssertionError failed) {
                System.out.println(failed.getMessage());
                failures.add(failed);
            }
            if (progress.isPresent() && failures.isEmpty())
                Files.writeString(progress.get(), Long.toString(seed + 1));
        }
        System.out.println(tally);
        if (!failures.isEmpty()) throw failures.getFirst();
    }
}
