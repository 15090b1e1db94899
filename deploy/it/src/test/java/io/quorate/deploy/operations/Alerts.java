package io.quorate.deploy.operations;

import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.RequiredTools;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Asks {@code promtool} which of the shipped alerts fire if the members go on showing their present
 * metrics. So nobody waits for the minutes of a rule, and rates, which a busy machine would raise,
 * are zero. For one thread.
 */
public final class Alerts {

    /**
     * An alert that fires, without its prefix. The instance is a member's id, or empty for the
     * whole cluster.
     */
    public record Alert(String name, String instance) {}

    private static final Path RULES = Distribution.project().resolve("deploy/observe/alerts.yml");
    private static final Pattern SAMPLE = Pattern.compile("(?m)^(\\w+)(?:\\{(.*)})? (\\S+)$");
    private static final Pattern FIRING =
            Pattern.compile("\\{alertname=\"Quorate(\\w+)\"(?:, instance=\"(\\w+)\")?}");

    private final Path promtool = RequiredTools.find("promtool", "prometheus");
    private final Map<String, String> lastScrapes = new HashMap<>();

    /**
     * @param directory for a file of its own
     * @param scrapes the metrics of each member; empty if it does not answer
     */
    public List<Alert> firing(Path directory, Map<String, Optional<String>> scrapes) {
        try {
            String rules = Files.readString(RULES);
            var test = new StringBuilder(head());
            scrapes.forEach((member, scrape) -> addSeries(test, member, scrape, rules));
            Path file = Files.writeString(directory.resolve("alerts-test.yml"), test);
            Process judge =
                    new ProcessBuilder(promtool.toString(), "test", "rules", file.toString())
                            .redirectErrorStream(true)
                            .start();
            String said = new String(judge.getInputStream().readAllBytes(), UTF_8);
            List<Alert> firing = FIRING.matcher(said).results().map(Alerts::alert).toList();
            assertTrue(judge.onExit().join().exitValue() == 0 || !firing.isEmpty(), said);
            return firing;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** The test expects no alert, so that {@code promtool} prints those that it got. */
    private static String head() {
        return """
        rule_files: [%s]
        evaluation_interval: 5m
        tests:
        - interval: 1m
          promql_expr_test:
          - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
            eval_time: 20m
          input_series:
        """
                .formatted(RULES);
    }

    private static Alert alert(MatchResult found) {
        return new Alert(found.group(1), Optional.ofNullable(found.group(2)).orElse(""));
    }

    /** The series of a member that does not answer end after a minute, as in Prometheus. */
    private void addSeries(
            StringBuilder test, String member, Optional<String> scrape, String rules) {
        boolean isUp = scrape.isPresent();
        scrape.ifPresent(body -> lastScrapes.put(member, body));
        String target = "job=\"quorate\",instance=\"" + member + "\"";
        addSeries(test, "up", target, isUp ? "1+0x20" : "1 1 0+0x18");
        Matcher sample = SAMPLE.matcher(lastScrapes.getOrDefault(member, ""));
        while (sample.find()) {
            if (!rules.contains(sample.group(1))) continue;
            String labels = sample.group(2) == null ? target : target + "," + sample.group(2);
            String values = sample.group(3) + (isUp ? "+0x20" : "+0x1 stale");
            addSeries(test, sample.group(1), labels, values);
        }
    }

    private static void addSeries(StringBuilder test, String name, String labels, String values) {
        test.append("  - {series: '%s{%s}', values: '%s'}\n".formatted(name, labels, values));
    }
}
