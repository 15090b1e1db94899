package io.quorate.deploy.chaos;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.TestCertificates;
import io.quorate.simulation.TimeBudget;
import io.quorate.verify.History;
import io.quorate.verify.HistoryText;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs chaos rounds with consecutive seeds, and writes a report page for each. With a results file,
 * it resumes after the last round in that file.
 */
final class ChaosCampaign {

    private static final int MEMBERS = Integer.getInteger("chaos.members", 3);
    private static final long SEED = Long.getLong("chaos.seed", Long.getLong("quorate.seed", 1));
    private static final Optional<Path> RESULTS =
            Optional.ofNullable(System.getProperty("chaos.results")).map(Path::of);

    private final String test;
    private final ChaosTarget.Factory factory;
    private final int rounds;
    private final Path pages = Distribution.home().resolveSibling("chaos");
    private RoundStats totals = RoundStats.NOTHING;

    /**
     * The campaign of a test class, whose name tells how it is replayed.
     *
     * @param rounds the default number of rounds
     */
    ChaosCampaign(Class<?> test, ChaosTarget.Factory factory, int rounds) {
        this.test = test.getSimpleName();
        this.factory = factory;
        this.rounds = Integer.getInteger("chaos.rounds", rounds);
    }

    /** Runs the remaining rounds, and returns the totals of all rounds. */
    RoundStats run() {
        List<String> before = RESULTS.map(ChaosCampaign::linesOf).orElse(List.of());
        long first = before.isEmpty() ? SEED : Long.parseLong(before.getFirst().split(" ", 2)[0]);
        for (String line : before) totals = totals.plus(RoundStats.parse(line.split(" ", 2)[1]));
        var budget = TimeBudget.start();
        for (int round = before.size(); budget.allowsAnother(rounds - before.size()); round++)
            run(first + round);
        System.out.println(test + ", from seed " + first + ": " + totals);
        return totals;
    }

    private static void turnUsersOn(ChaosTarget target) {
        try (var root = LongTimeoutClient.of(String.join(",", target.addresses()))) {
            TestUsers.turnOn(root);
        }
    }

    private void run(long seed) {
        String replay =
                String.format(
                        "mvn verify -Dtest=%s -Dchaos.seed=%d -Dchaos.rounds=1"
                                + " -Dchaos.members=%d -Dchaos.kills=%d -Dchaos.long=%b",
                        test, seed, MEMBERS, FaultSchedule.KILLS_OF_LEADERS, FaultSchedule.IS_LONG);
        System.out.println(test + ", round of seed " + seed + ": " + replay);
        String name = test + "-" + seed;
        try (ChaosTarget target = factory.create(name, MEMBERS)) {
            if (TestCertificates.isOn()) turnUsersOn(target);
            ChaosRound.Result result = new ChaosRound(seed, target).run();
            RoundStats of = RoundStats.of(result);
            Path page = pages.resolve(name + ".html");
            write(page, ReportPage.of(test, result));
            System.out.println(test + ", round of seed " + seed + ": " + of + "; " + page);
            if (!result.violations().isEmpty()) {
                List<Path> seen = new ArrayList<>();
                result.seen()
                        .forEach((keyspace, its) ->
                                seen.add(saveHistory(name + "-" + keyspace, its)));
                throw new AssertionError(
                        String.join("\n", result.violations()) + "\nwhat was seen: " + seen);
            }
            totals = totals.plus(of);
            RESULTS.ifPresent(file -> append(file, seed + " " + of.line()));
        } catch (AssertionError failed) {
            throw new AssertionError("seed " + seed + " failed; again: " + replay, failed);
        }
    }

    private Path saveHistory(String name, History seen) {
        Path file = pages.resolve(name + ".history");
        try (Writer out = Files.newBufferedWriter(file)) {
            HistoryText.write(seen, out);
            return file;
        } catch (IOException cannotWrite) {
            throw new UncheckedIOException(cannotWrite);
        }
    }

    private static List<String> linesOf(Path file) {
        try {
            return Files.exists(file) ? Files.readAllLines(file) : List.of();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static void append(Path file, String line) {
        try {
            Files.writeString(
                    file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException cannotWrite) {
            throw new UncheckedIOException(cannotWrite);
        }
    }

    private static void write(Path file, String text) {
        try {
            Files.createDirectories(file.getParent());
            Files.writeString(file, text);
        } catch (IOException cannotWrite) {
            throw new UncheckedIOException(cannotWrite);
        }
    }
}
