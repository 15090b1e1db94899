package io.quorate.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.simulation.world.CoverageCounts;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Runs thousands of seeds of each scenario, or of {@code sim.scenario}, from {@code quorate.seed}
 * on. A scenario can run in {@linkplain Slice slices}, which leave their counts in {@code
 * target/campaigns}. The slice that completes them demands that every situation was met.
 */
final class SoakCampaign {

    private static final long SEED = Long.getLong("quorate.seed", 1);

    static List<Scenario> scenarios() {
        String only = System.getProperty("sim.scenario");
        return only == null ? List.of(Scenario.values()) : List.of(Scenario.named(only));
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void everySeedKeepsEveryPromise(Scenario scenario) throws IOException {
        Slice slice = Slice.chosen();
        Path directory =
                Files.createDirectories(
                        Path.of("target", "campaigns", scenario.word() + "-" + SEED));
        List<Path> files =
                IntStream.rangeClosed(1, slice.count())
                        .mapToObj(number -> directory.resolve(number + "-of-" + slice.count()))
                        .toList();
        int start = slice.start(scenario.soakSeeds);
        int count = slice.end(scenario.soakSeeds) - start;
        var counts = new CoverageCounts();
        assertEquals(List.of(), CampaignRunner.run(scenario, SEED + start, count, counts));
        Files.writeString(files.get(slice.number() - 1), counts.line());
        if (!files.stream().allMatch(Files::exists)) return;

        var sum = new CoverageCounts();
        for (Path file : files) sum.add(CoverageCounts.parse(Files.readString(file)));
        System.out.print(sum.report());
        assertEquals(List.of(), scenario.missedBy(sum), "situations never met");
    }
}
