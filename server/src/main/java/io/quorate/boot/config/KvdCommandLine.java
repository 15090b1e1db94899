package io.quorate.boot.config;

import static io.quorate.boot.config.InvalidSettingException.quoted;

import io.quorate.boot.exit.ExitCode;
import io.quorate.core.engine.Members;
import io.quorate.wire.BuildCommit;

import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads the command line of {@code kvd}. The result is a checked configuration, or a text to print.
 * Precedence, highest first: flags, environment variables, the config file, defaults.
 */
public final class KvdCommandLine {

    private static final String PRINT_CONFIG = "--print-config";
    private static final String SOLE_SURVIVOR = "--sole-survivor";
    private static final String INSPECT = "--inspect";

    private static final String EXTRACT_KEYSPACE = "extract-keyspace";
    private static final String CHECK_BACKUP = "check-backup";

    private KvdCommandLine() {}

    /** What a command line asks for. */
    public sealed interface Action {

        record Run(KvdConfig config) implements Action {}

        /** Turn this stopped node into the cluster's only member, then exit. */
        record MakeSoleSurvivor(KvdConfig config) implements Action {}

        /**
         * Report on this stopped node's data directory, then exit.
         *
         * @param namesOwner whether a setting says to which node or cluster the directory belongs
         * @param namesCluster whether one of them is not the node's id
         */
        record Inspect(KvdConfig config, boolean namesOwner, boolean namesCluster)
                implements Action {}

        /** Write one keyspace of a whole backup to a file, then exit. */
        record ExtractKeyspace(Path backup, String keyspace, Path file) implements Action {}

        /**
         * Restore a backup in a temporary directory within the data directory, then exit.
         *
         * @param founders {@link Members#NONE} if the flags name no members
         */
        record CheckBackup(KvdConfig config, Members founders) implements Action {}

        /**
         * Print the text on standard output, and exit with {@code ExitCode.DONE}. The note goes to
         * standard error, where it does not disturb a script that reads the text.
         */
        record Print(String text, String note) implements Action {
            Print(String text) {
                this(text, "");
            }
        }

        /**
         * Print this on standard error, and exit. The code is {@code CANNOT_START} if the settings
         * are valid, but need a name or a file that this machine lacks. A service manager then
         * starts the node again.
         */
        record UsageError(List<String> problems, ExitCode exitCode) implements Action {

            UsageError(List<String> problems) {
                this(problems, ExitCode.USAGE);
            }

            /** One line for each problem, then a hint at {@code --help}. */
            public String text() {
                var text = new StringBuilder();
                for (String problem : problems) text.append("kvd: ").append(problem).append('\n');
                return text.append(ExitCode.USAGE.nextStep()).append('\n').toString();
            }
        }
    }

    /** Reads a command line and the environment. Opens only the config file that they name. */
    public static Action read(List<String> arguments, Map<String, String> environment) {
        if (!arguments.isEmpty() && arguments.getFirst().equals(EXTRACT_KEYSPACE))
            return extraction(arguments.subList(1, arguments.size()));
        if (!arguments.isEmpty() && arguments.getFirst().equals(CHECK_BACKUP))
            return backupCheck(arguments.subList(1, arguments.size()));
        var command = new CommandLine(spec());
        command.setExpandAtFiles(false);
        command.setInterpolateVariables(false);
        command.setUsageHelpAutoWidth(false);
        command.setUsageHelpWidth(KvdHelp.COLUMNS);
        command.setTrimQuotes(false);
        ParseResult flags;
        try {
            flags = command.parseArgs(arguments.toArray(String[]::new));
        } catch (ParameterException bad) {
            return new Action.UsageError(List.of(problem(bad)));
        }
        if (flags.isUsageHelpRequested()) {
            return new Action.Print(command.getUsageMessage(CommandLine.Help.Ansi.OFF));
        }
        if (flags.isVersionHelpRequested()) {
            String commit = BuildCommit.current().map(hash -> "commit " + hash + "\n").orElse("");
            return new Action.Print("kvd " + KvdVersion.current() + "\n", commit);
        }
        List<String> problems = repeatedFlags(flags);
        Map<Setting, RawSetting> given = mergeSettings(flags, environment, problems);
        var reader = new SettingsReader(given);
        Optional<KvdConfig> valid = reader.config();
        problems.addAll(reader.problems());
        if (flags.hasMatchedOption(INSPECT)) {
            for (String other : List.of(SOLE_SURVIVOR, PRINT_CONFIG)) {
                if (flags.hasMatchedOption(other))
                    problems.add(INSPECT + " and " + other + " exclude each other");
            }
            // A disk may be inspected on a machine that lacks the node's host names and files.
            if (problems.isEmpty())
                return new Action.Inspect(
                        valid.orElseThrow(),
                        given.containsKey(Setting.ID) || namesCluster(given),
                        namesCluster(given));
        }
        ExitCode code = problems.isEmpty() ? ExitCode.CANNOT_START : ExitCode.USAGE;
        problems.addAll(reader.unavailable());
        if (!problems.isEmpty()) return new Action.UsageError(problems, code);
        KvdConfig config = valid.orElseThrow();
        if (flags.hasMatchedOption(PRINT_CONFIG))
            return new Action.Print(EffectiveConfig.format(config, given));
        return flags.hasMatchedOption(SOLE_SURVIVOR)
                ? new Action.MakeSoleSurvivor(config)
                : new Action.Run(config);
    }

    private static boolean namesCluster(Map<Setting, RawSetting> given) {
        return Stream.of(
                        Setting.INITIAL_CLUSTER, Setting.JOIN, Setting.CLUSTER_NAME, Setting.ENGINE)
                .anyMatch(given::containsKey);
    }

    private static Action extraction(List<String> operands) {
        if (operands.contains("--help")) return read(List.of("--help"), Map.of());
        if (operands.size() != 3)
            return new Action.UsageError(List.of(EXTRACT_KEYSPACE + " wants BACKUP KEYSPACE FILE"));
        try {
            return new Action.ExtractKeyspace(
                    SettingParsers.file(operands.get(0)),
                    operands.get(1),
                    SettingParsers.file(operands.get(2)));
        } catch (InvalidSettingException noPath) {
            return new Action.UsageError(List.of(EXTRACT_KEYSPACE + ": " + noPath.getMessage()));
        }
    }

    /** Ignores the environment, which may hold the settings of this machine's own node. */
    private static Action backupCheck(List<String> operands) {
        if (operands.contains("--help")) return read(List.of("--help"), Map.of());
        if (operands.size() < 2)
            return new Action.UsageError(
                    List.of(CHECK_BACKUP + " wants BACKUP DIR [FLAG VALUE]..."));
        List<String> flags = new ArrayList<>();
        flags.add(Setting.RESTORE_FROM.flag() + "=" + operands.get(0));
        flags.add(Setting.DATA_DIR.flag() + "=" + operands.get(1));
        flags.addAll(operands.subList(2, operands.size()));
        boolean namesMembers =
                flags.stream().anyMatch(flag -> flag.startsWith(Setting.INITIAL_CLUSTER.flag()));
        return switch (read(flags, Map.of())) {
            case Action.Run(KvdConfig config) ->
                    new Action.CheckBackup(
                            config, namesMembers ? config.firstMembers() : Members.NONE);
            case Action.UsageError wrong -> wrong;
            default -> new Action.UsageError(List.of(CHECK_BACKUP + " takes only settings"));
        };
    }

    /** Finds flags that are given twice, which picocli silently accepts in an option group. */
    private static List<String> repeatedFlags(ParseResult flags) {
        List<String> problems = new ArrayList<>();
        for (OptionSpec option : flags.matchedOptionsSet()) {
            if (option.originalStringValues().size() > 1) {
                problems.add(option.longestName() + " is given twice");
            }
        }
        return problems;
    }

    private static Map<Setting, RawSetting> mergeSettings(
            ParseResult flags, Map<String, String> environment, List<String> problems) {
        Map<Setting, RawSetting> given = EnvironmentSettings.read(environment, problems);
        for (Setting setting : Setting.values()) {
            String value = flags.matchedOptionValue(setting.flag(), null);
            if (value != null) given.put(setting, new RawSetting(value, setting.flag()));
        }
        RawSetting config = given.get(Setting.CONFIG);
        if (config == null) return given;
        try {
            ConfigFile file = ConfigFile.read(SettingParsers.file(config.text()));
            problems.addAll(file.problems());
            file.settings().forEach(given::putIfAbsent);
        } catch (InvalidSettingException noPath) {
            problems.add(config.origin() + ": " + noPath.getMessage());
        }
        return given;
    }

    private static CommandSpec spec() {
        CommandSpec spec = CommandSpec.create().name("kvd");
        int order = 0;
        for (Setting.Group group : Setting.Group.values()) {
            var options = ArgGroupSpec.builder().heading("%n" + group.heading() + "%n");
            options.validate(false).exclusive(false).order(order++);
            for (Setting setting : Setting.values()) {
                if (setting.group() == group) options.addArg(option(setting));
            }
            if (group == Setting.Group.OPERATION)
                actionFlags().forEach(flag -> options.addArg(flag.build()));
            spec.addArgGroup(options.build());
        }
        spec.usageMessage()
                .sortOptions(false)
                .customSynopsis(KvdHelp.SYNOPSIS)
                .description(KvdHelp.DESCRIPTION)
                .footer(KvdHelp.footer());
        return spec;
    }

    private static OptionSpec option(Setting setting) {
        String byDefault = setting.defaultValue().map(text -> " Default: " + text + ".").orElse("");
        String help =
                setting.help().contains("Default:") ? setting.help() : setting.help() + byDefault;
        return OptionSpec.builder(setting.flag())
                .paramLabel(setting.placeholder())
                .type(String.class)
                .arity("1")
                .description(help.replace("%", "%%"))
                .build();
    }

    private static List<OptionSpec.Builder> actionFlags() {
        return List.of(
                booleanFlag(PRINT_CONFIG, "Print each setting's value and where it comes from."),
                booleanFlag(
                        INSPECT,
                        "Read the data directory of this node, while it is down, and change"
                                + " nothing. Say whether it would start, and print a report for"
                                + " `kvctl doctor --inspected`."),
                booleanFlag(
                        SOLE_SURVIVOR,
                        "Make this node, while it is down, the only member, then exit. For a"
                                + " cluster whose majority has lost its disks permanently. It"
                                + " begins a new epoch, and fences the old members."),
                booleanFlag("--version", "Print the version.").versionHelp(true),
                booleanFlag("--help", "Print this help.").usageHelp(true));
    }

    private static OptionSpec.Builder booleanFlag(String flag, String help) {
        return OptionSpec.builder(flag).type(boolean.class).arity("0").description(help);
    }

    private static String problem(ParameterException bad) {
        return switch (bad) {
            case MissingParameterException missing
                    when missing.getMissing().getFirst() instanceof OptionSpec option ->
                    option.longestName() + " has no value; it wants " + option.paramLabel();
            case UnmatchedArgumentException unknown -> {
                String first = unknown.getUnmatched().getFirst();
                String flag = first.contains("=") ? first.substring(0, first.indexOf('=')) : first;
                if (!flag.startsWith("-"))
                    yield "unknown argument " + quoted(first) + ": kvd takes flags alone";
                yield "unknown flag " + quoted(flag) + NameSuggestions.hint(flag, KvdHelp.flags());
            }
            default -> String.valueOf(bad.getMessage()).replaceAll("\\s+", " ");
        };
    }
}
