package io.quorate.cli;

import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs commands, one a line. Each does the same as a kvctl process, but the connections stay open.
 * Used by one thread.
 */
final class Shell {

    /** The source of the commands. */
    interface Lines {

        /** The next line; empty at the end. */
        Optional<String> next() throws IOException;

        /** How to interrupt the next command. */
        Interruption interruption();
    }

    /** What happens after a command fails. */
    enum Failing {
        GOES_ON,
        ENDS
    }

    private final Streams streams;
    private final Clients clients;
    private final Failing failing;

    /**
     * @param defaults for the options of each command, by the names of their environment variables
     */
    Shell(Streams streams, Map<String, String> defaults, Clients clients, Failing failing) {
        this.streams = forCommands(streams, defaults);
        this.clients = clients;
        this.failing = failing;
    }

    private static Streams forCommands(Streams streams, Map<String, String> defaults) {
        var environment = new HashMap<>(streams.environment());
        environment.putAll(defaults);
        return new Streams(
                new NoInput(),
                streams.out(),
                streams.err(),
                false,
                streams.outIsTerminal(),
                streams.errIsTerminal(),
                Map.copyOf(environment));
    }

    /**
     * The shell reads its commands from standard input. A command that read it too would consume
     * them.
     */
    @SuppressWarnings("InputStreamSlowMultibyteRead") // the first byte fails
    static final class NoInput extends InputStream {

        @Override
        public int read() throws IOException {
            throw new IOException(
                    "commands in the shell have none, so write the value on the line");
        }
    }

    /** Runs all lines, and returns the exit code of the last command. */
    int run(Lines lines) throws IOException {
        int code = ExitCode.DONE;
        while (true) {
            Optional<String> line = lines.next();
            if (line.isEmpty()) return code;
            List<List<String>> commands;
            try {
                commands = ShellWords.of(line.get());
            } catch (ShellWords.Unfinished unfinished) {
                streams.err().println("kvctl shell: " + unfinished.getMessage() + ".");
                commands = List.of();
                code = ExitCode.USAGE;
                if (failing == Failing.ENDS) return code;
            }
            for (List<String> words : commands) {
                if (words.equals(List.of("exit")) || words.equals(List.of("quit"))) return code;
                code = take(words, lines.interruption());
                if (code != ExitCode.DONE && failing == Failing.ENDS) return code;
            }
        }
    }

    private int take(List<String> words, Interruption interruption) {
        if (words.getFirst().equals("shell")) {
            streams.err().println("kvctl shell: you are in the shell already; 'exit' ends it.");
            return ExitCode.USAGE;
        }
        int code = Kvctl.run(words.toArray(String[]::new), streams, interruption, clients);
        // An interrupted command leaves this flag behind. The next command must not see it.
        Thread.interrupted();
        return code;
    }
}
