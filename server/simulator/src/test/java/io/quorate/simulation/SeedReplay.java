package io.quorate.simulation;

import io.quorate.core.engine.EngineKind;
import io.quorate.simulation.world.CoverageCounts;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * Replays one seed for debugging: prints its last events, and writes all of them to a file if one
 * is named.
 */
final class SeedReplay {

    /** How many events are told. */
    private static final int LINES_MAX = 300;

    private SeedReplay() {}

    /** The command that replays a seed. */
    static String command(EngineKind engine, long seed) {
        return "mvn test -Psim -Dsim.engine=" + engine.word() + " -Dsim.seed=" + seed;
    }

    /**
     * Runs a seed.
     *
     * @param log where all events are written to
     * @return what happened, for people; empty if nothing was wrong
     */
    static Optional<String> of(EngineKind engine, long seed, Optional<Path> log)
            throws IOException {
        try (PrintWriter all = writer(log)) {
            var last = new ArrayDeque<String>();
            try {
                Simulation.tell(
                        engine,
                        seed,
                        new CoverageCounts(),
                        line -> {
                            if (last.size() == LINES_MAX) last.poll();
                            last.add(line);
                            all.println(line);
                        });
                return Optional.empty();
            } catch (SeedFailure failed) {
                var text = new StringWriter();
                last.forEach(line -> text.append(line).append('\n'));
                failed.getCause().printStackTrace(new PrintWriter(text, true));
                text.append(failed.getMessage()).append("\nreplay it with: ");
                text.append(command(engine, seed)).append('\n');
                return Optional.of(text.toString());
            }
        }
    }

    private static PrintWriter writer(Optional<Path> log) throws IOException {
        return new PrintWriter(
                log.isPresent() ? Files.newBufferedWriter(log.get()) : Writer.nullWriter());
    }
}
