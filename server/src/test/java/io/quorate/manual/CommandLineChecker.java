package io.quorate.manual;

import io.quorate.boot.config.KvdCommandLine;
import io.quorate.cli.Kvctl;
import io.quorate.cli.output.Streams;

import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks that kvd and kvctl accept a command line from the manual. Nothing is run. */
final class CommandLineChecker {

    /** Stands for arguments that an example leaves out: the others are checked all the same. */
    private static final String ELLIPSIS = "...";

    private static final Streams STREAMS =
            new Streams(
                    InputStream.nullInputStream(),
                    OutputStream.nullOutputStream(),
                    new PrintWriter(Writer.nullWriter()),
                    false,
                    false,
                    false,
                    Map.of());

    private static final CommandLine KVCTL =
            Kvctl.whole(STREAMS).setCaseInsensitiveEnumValuesAllowed(true);

    private CommandLineChecker() {}

    /**
     * Looks for kvd and kvctl in a command, also behind others such as {@code docker-compose exec
     * n1}. There they need an argument: {@code systemctl restart kvd} does not run kvd.
     */
    static List<String> problems(List<String> words) {
        List<String> problems = new ArrayList<>();
        for (int i = 0; i < words.size(); i++) {
            String program = words.get(i).replaceFirst(".*/", "");
            List<String> arguments = new ArrayList<>(words.subList(i + 1, words.size()));
            if (i > 0 && arguments.isEmpty()) continue;
            if (arguments.remove(ELLIPSIS)) arguments.addFirst("--help");
            Optional<String> problem =
                    switch (program) {
                        case "kvctl" -> kvctl(arguments);
                        case "kvd" -> kvd(arguments);
                        default -> Optional.empty();
                    };
            String command = program + " " + String.join(" ", arguments);
            problem.ifPresent(why -> problems.add(command + ": " + why));
        }
        return problems;
    }

    private static Optional<String> kvctl(List<String> arguments) {
        try {
            KVCTL.parseArgs(arguments.toArray(String[]::new));
            return Optional.empty();
        } catch (ParameterException wrong) {
            return Optional.of(wrong.getMessage());
        }
    }

    /** What a file of settings says is unknown here, so the flags need not be complete. */
    private static Optional<String> kvd(List<String> arguments) {
        List<String> flags = new ArrayList<>(arguments);
        int file = flags.indexOf("--config");
        if (file >= 0) {
            flags.subList(file, Math.min(file + 2, flags.size())).clear();
            flags.addFirst("--help");
        }
        return KvdCommandLine.read(flags, Map.of())
                        instanceof KvdCommandLine.Action.UsageError refused
                ? Optional.of(String.join("; ", refused.problems()))
                : Optional.empty();
    }
}
