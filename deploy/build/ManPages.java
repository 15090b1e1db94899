import io.quorate.boot.config.KvdCommandLine;
import io.quorate.cli.Kvctl;
import io.quorate.cli.output.Streams;

import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Writes a man page for kvd, for kvctl and for each command of kvctl, from the text of their help.
 */
final class ManPages {

    private final Path directory;
    private final String version;
    private final StringBuilder page = new StringBuilder();

    private ManPages(Path directory, String version) {
        this.directory = directory;
        this.version = version;
    }

    static void write(Path directory, String version) throws IOException {
        var pages = new ManPages(Files.createDirectories(directory), version);
        var quiet = new PrintWriter(Writer.nullWriter());
        var streams = new Streams(System.in, System.out, quiet, false, false, false, Map.of());
        pages.command(Kvctl.whole(streams));
        pages.server();
    }

    private void server() throws IOException {
        var help = (KvdCommandLine.Action.Print) KvdCommandLine.read(List.of("--help"), Map.of());
        begin("kvd", "Runs one member of a Quorate cluster.");
        macro("SH DESCRIPTION");
        verbatim(help.text());
        end("kvd", "kvctl");
    }

    private void command(CommandLine command) throws IOException {
        CommandSpec spec = command.getCommandSpec();
        begin(spec.qualifiedName("-"), summary(spec));
        macro("SH SYNOPSIS");
        String synopsis =
                new CommandLine.Help(
                                spec,
                                CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF))
                        .synopsis(0);
        verbatim(synopsis.replaceAll("(?m)^ +", ""));
        macro("SH OPTIONS");
        spec.positionalParameters().forEach(each -> argument(each.paramLabel(), each));
        spec.options().forEach(each -> argument(label(each), each));
        if (!spec.subcommands().isEmpty()) macro("SH COMMANDS");
        for (CommandLine below : spec.subcommands().values()) {
            CommandSpec part = below.getCommandSpec();
            item(part.qualifiedName("-") + "(1)", summary(part));
        }
        footer(spec.usageMessage().footer());
        end(
                spec.qualifiedName("-"),
                spec.parent() == null ? "kvd" : spec.parent().qualifiedName("-"));
        for (CommandLine below : spec.subcommands().values()) command(below);
    }

    private static String summary(CommandSpec spec) {
        return String.join(" ", spec.usageMessage().description());
    }

    private static String label(OptionSpec option) {
        String names = String.join(", ", option.names());
        return option.arity().max() == 0 ? names : names + " " + option.paramLabel();
    }

    private void argument(String label, ArgSpec argument) {
        if (!argument.hidden()) item(label, String.join(" ", argument.description()));
    }

    /** Prose is filled to the reader's width. Lines with columns stay as they are. */
    private void footer(String[] lines) {
        if (lines.length > 0) macro("SH NOTES");
        for (String line : lines) {
            if (line.isEmpty()) macro("PP");
            else if (line.contains("  ")) verbatim(line);
            else text(line);
        }
    }

    private void begin(String name, String summary) {
        page.setLength(0);
        macro("TH %s 1 \"\" \"Quorate %s\"".formatted(name.toUpperCase(Locale.ROOT), version));
        macro("nh");
        macro("ad l");
        macro("SH NAME");
        text(name + " - " + summary);
    }

    private void end(String name, String related) throws IOException {
        macro("SH SEE ALSO");
        text(related + "(1)");
        Files.writeString(directory.resolve(name + ".1"), page);
    }

    private void item(String label, String description) {
        macro("TP");
        macro("B");
        text(label);
        text(description);
    }

    private void verbatim(String lines) {
        macro("nf");
        lines.lines().forEach(this::text);
        macro("fi");
    }

    private void macro(String line) {
        page.append('.').append(line).append('\n');
    }

    /** roff would make typographic signs of these characters, which no shell understands. */
    private void text(String line) {
        if (line.startsWith(".")) page.append("\\&");
        String plain =
                line.replace("\\", "\\e")
                        .replace("-", "\\-")
                        .replace("'", "\\(aq")
                        .replace("~", "\\(ti");
        page.append(plain).append('\n');
    }
}
