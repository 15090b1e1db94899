package io.quorate.cli.shell;

import io.quorate.cli.base.Clients;
import io.quorate.cli.base.Interruption;
import io.quorate.cli.base.KvctlCommand;
import io.quorate.cli.base.LibraryLogs;
import io.quorate.cli.base.SharedOption;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.output.Streams;

import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

@Command(
        name = "shell",
        description = "Runs many commands over the same connections, from a terminal or a script.",
        footer = {
            "",
            "Leave out 'kvctl' before each command. Options before 'shell' are defaults for all",
            "commands. Put words with spaces in '...' or \"...\"; '#' begins a comment. In $'...',",
            "\\n, \\r, \\t, \\', \\\\ and \\xNN are escapes. The exit code is that of the last",
            "command. A script that is interrupted ends with 4 if it has run some lines.",
            "",
            "On a terminal, Tab completes commands and options, Ctrl-C interrupts a command, and",
            "Ctrl-D or 'exit' ends the shell. 'kvctl' alone on a terminal also starts the shell.",
            "",
            "The shell saves what you type in ~/.local/state/quorate/kvctl_history, or below",
            "XDG_STATE_HOME. Only you can read the file. The shell does not save a line that",
            "begins with a space.",
            "",
            "Examples:",
            "  kvctl shell",
            "  kvctl --endpoints 10.0.0.1:7101 -o json shell",
            "  kvctl shell --exit-on-failure < commands"
        })
public final class ShellCommand extends KvctlCommand {

    /** Parses and runs one command, as the kvctl process does. */
    public interface Runner {

        /** Returns the command's exit code. */
        int run(String[] args, Streams streams, Interruption interruption, Clients clients);
    }

    @Option(
            names = "--history",
            paramLabel = "WHAT",
            description =
                    "Which typed lines to save: ${COMPLETION-CANDIDATES}. 'no-values' leaves"
                            + " out lines with put or txn. Default: ${DEFAULT-VALUE}")
    private ShellPrompt.History history = ShellPrompt.History.all;

    @Option(
            names = {"-e", "--exit-on-failure"},
            description = "End at the first command whose exit code is not 0, with that code.")
    private boolean exitOnFailure;

    private final Runner runner;
    private final Function<Streams, CommandLine> commandTree;

    /**
     * Creates the command. {@code commandTree} builds the picocli model of kvctl with all its
     * subcommands, which the shell uses for tab completion.
     */
    public ShellCommand(Runner runner, Function<Streams, CommandLine> commandTree) {
        this.runner = runner;
        this.commandTree = commandTree;
    }

    @Override
    public Set<SharedOption> uses() {
        return EnumSet.allOf(SharedOption.class);
    }

    @Override
    public Integer call() throws IOException {
        var onFailure = exitOnFailure ? Shell.OnFailure.ENDS : Shell.OnFailure.GOES_ON;
        Map<String, String> defaults = globals().environment();
        try (var clients = Clients.pooled()) {
            var shell = new Shell(runner, streams(), defaults, clients, onFailure);
            return streams().isInteractive() ? interactive(shell) : script(shell);
        }
    }

    private int script(Shell shell) throws IOException {
        var script = new ShellScript(streams().in(), interruption());
        int code = shell.run(script);
        if (interruption().isInterrupted()) return interrupted(script.line(), code);
        if (exitOnFailure && code != ExitCode.DONE) {
            String where = "line " + script.line() + " ended with exit code " + code;
            printNote(where + "; the lines after it were not run.");
        }
        return code;
    }

    /**
     * Reports that a script was interrupted, and returns the exit code for kvctl.
     *
     * <p>Exit code 130 (Ctrl-C) promises that nothing was changed. So once any line of the script
     * has finished, this method returns another code.
     *
     * @param lines how many lines of the script were begun
     * @param code the exit code of the last line that was begun
     */
    private int interrupted(int lines, int code) {
        String skipped = lines == 0 ? "no line" : "no line after line " + lines;
        printNote("interrupted; " + skipped + " was run.");
        if (code != ExitCode.DONE && code != Interruption.EXIT_CODE) return code;
        int ended = code == ExitCode.DONE ? lines : lines - 1;
        return ended == 0 ? Interruption.EXIT_CODE : ExitCode.OUTCOME_UNKNOWN;
    }

    private int interactive(Shell shell) throws IOException {
        LibraryLogs.silence();
        try (Terminal terminal =
                TerminalBuilder.builder().name("kvctl").system(true).nativeSignals(true).build()) {
            var commands = commandTree.apply(streams()).getCommandSpec();
            return shell.run(new ShellPrompt(terminal, commands, history, historyFile()));
        }
    }

    /** The history file, readable only by its owner. Empty if history is off or cannot be saved. */
    private Optional<Path> historyFile() {
        if (history == ShellPrompt.History.none) return Optional.empty();
        Map<String, String> environment = streams().environment();
        String state = environment.getOrDefault("XDG_STATE_HOME", "");
        String home = environment.getOrDefault("HOME", "");
        if (state.isEmpty() && home.isEmpty()) return Optional.empty();
        Path base = state.isEmpty() ? Path.of(home, ".local", "state") : Path.of(state);
        try {
            return Optional.of(historyFile(base.resolve("quorate")));
        } catch (IOException readOnly) {
            printNote("the history is not saved: " + FileErrors.message(readOnly) + ".");
            return Optional.empty();
        }
    }

    private static Path historyFile(Path directory) throws IOException {
        Files.createDirectories(
                directory,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Path file = directory.resolve("kvctl_history");
        var mine = PosixFilePermissions.fromString("rw-------");
        if (Files.notExists(file)) {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(mine));
        }
        Files.setPosixFilePermissions(file, mine);
        return file;
    }
}
