package io.quorate.cli.shell;

import io.quorate.cli.base.Clients;
import io.quorate.cli.base.Interruption;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Streams;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs one kvctl command per line, and keeps the connections open. Used by one thread.
 *
 * @param defaults default values for kvctl's options, keyed by the name of each option's
 *     environment variable
 */
record Shell(
        ShellCommand.Runner runner,
        Streams streams,
        Map<String, String> defaults,
        Clients clients,
        OnFailure onFailure) {

    interface Lines {

        /** The next line; empty at the end. */
        Optional<String> next() throws IOException;

        /** The Ctrl-C handler for the next command. */
        Interruption interruption();
    }

    enum OnFailure {
        GOES_ON,
        ENDS
    }

    private Streams forCommands() {
        var environment = new HashMap<>(streams.environment());
        environment.putAll(defaults);
        return new Streams(
                new Streams.NoInput(),
                streams.out(),
                streams.err(),
                false,
                streams.outIsTerminal(),
                streams.errIsTerminal(),
                Map.copyOf(environment));
    }

    /** Runs all lines, and returns the exit code of the last command. */
    int run(Lines lines) throws IOException {
        int code = ExitCode.DONE;
        while (true) {
            Optional<String> line = lines.next();
            if (line.isEmpty()) return code;
            List<List<String>> commands;
            try {
                commands = ShellTokenizer.of(line.get());
            } catch (ShellTokenizer.SyntaxException unfinished) {
                streams.error("kvctl shell: " + unfinished.getMessage() + ".");
                commands = List.of();
                code = ExitCode.USAGE;
                if (onFailure == OnFailure.ENDS) return code;
            }
            for (List<String> words : commands) {
                if (words.equals(List.of("exit")) || words.equals(List.of("quit"))) return code;
                code = execute(words, lines.interruption());
                if (code != ExitCode.DONE && onFailure == OnFailure.ENDS) return code;
            }
        }
    }

    private int execute(List<String> words, Interruption interruption) {
        if (words.getFirst().equals("shell")) {
            streams.error("kvctl shell: you are in the shell already; 'exit' ends it.");
            return ExitCode.USAGE;
        }
        int code = runner.run(words.toArray(String[]::new), forCommands(), interruption, clients);
        // Clear the thread's interrupt flag, so that the next command does not see it.
        Thread.interrupted();
        return code;
    }
}
