package io.quorate.boot.config;

import io.quorate.boot.config.SettingsReader.Result;

import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads the command line of {@code kvd}. The result is a checked configuration, or a text to print.
 * A flag overrides the environment, the environment the file, and the file the default.
 */
public final class KvdCommandLine {

    private static final String PRINT_CONFIG = "--print-config";
    private static final String SOLE_SURVIVOR = "--sole-survivor";

    private KvdCommandLine() {}

    /** What a command line asks for. */
    public sealed interface Action {

        /** Run a node. */
        record Run(KvdConfig config) implements Action {}

        /** Turn this stopped node into the cluster's only member, then exit. */
        record MakeSoleSurvivor(KvdConfig config) implements Action {}

        /**
         * Print the text on standard output, and exit with {@code ExitCode.DONE}.
         *
         * @param note for standard error, where it does not disturb a script that reads the text
         */
        record Print(String text, String note) implements Action {
            Print(String text) {
                this(text, "");
            }
        }

        /** Print this on standard error, and exit with {@code ExitCode.USAGE}. */
        record UsageError(List<String> problems) implements Action {

            /** One line for each problem, then a hint at {@code --help}. */
            public String text() {
                var text = new StringBuilder();
                for (String problem : problems) text.append("kvd: ").append(problem).append('\n');
                return text.append("Try 'kvd --help'.\n").toString();
            }
        }
    }

    /** Reads a command line and the environment. Opens only the config file that they name. */
    public static Action read(List<String> arguments, Map<String, String> environment) {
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
            return new Action.Print("kvd " + KvdVersion.current() + "\n", KvdVersion.commitLine());
        }
        List<String> problems = repeatedFlags(flags);
        Map<Setting, RawSetting> given = mergeSettings(flags, environment, problems);
        return switch (SettingsReader.read(given)) {
            case Result.Invalid invalid -> {
                problems.addAll(invalid.problems());
                yield new Action.UsageError(problems);
            }
            case Result.Valid valid -> {
                if (!problems.isEmpty()) yield new Action.UsageError(problems);
                if (flags.hasMatchedOption(PRINT_CONFIG)) {
                    yield new Action.Print(EffectiveConfig.format(valid.config(), given));
                }
                yield flags.hasMatchedOption(SOLE_SURVIVOR)
                        ? new Action.MakeSoleSurvivor(valid.config())
                        : new Action.Run(valid.config());
            }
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
        Map<Setting, RawSetting> byFlag = new TreeMap<>();
        for (Setting setting : Setting.values()) {
            String value = flags.matchedOptionValue(setting.flag(), null);
            if (value != null) byFlag.put(setting, new RawSetting(value, setting.flag()));
        }
        EnvironmentSettings variables = EnvironmentSettings.read(environment);
        problems.addAll(variables.problems());
        Map<Setting, RawSetting> given = new TreeMap<>(variables.settings());
        given.putAll(byFlag);
        RawSetting config = given.get(Setting.CONFIG);
        if (config == null) return given;
        try {
            ConfigFile file = ConfigFile.read(Path.of(config.text()));
            problems.addAll(file.problems());
            file.settings().forEach(given::putIfAbsent);
        } catch (InvalidPathException noPath) {
            problems.add(
                    config.origin()
                            + ": "
                            + InvalidSettingException.quoted(config.text())
                            + " is not a path");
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
            if (group == Setting.Group.OPERATION) {
                options.addArg(
                        booleanFlag(
                                        PRINT_CONFIG,
                                        "Print each setting's value and where it comes from.")
                                .build());
                options.addArg(
                        booleanFlag(
                                        SOLE_SURVIVOR,
                                        "Make this node, while it is down, the only member, then"
                                                + " exit. For a cluster whose majority has lost its"
                                                + " disks permanently. It begins a new epoch, and"
                                                + " fences the old members.")
                                .build());
                options.addArg(
                        booleanFlag("--version", "Print the version.").versionHelp(true).build());
                options.addArg(booleanFlag("--help", "Print this help.").usageHelp(true).build());
            }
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
                yield flag.startsWith("-")
                        ? "unknown flag "
                                + InvalidSettingException.quoted(flag)
                                + NameSuggestions.hint(flag, KvdHelp.flags())
                        : "unknown argument "
                                + InvalidSettingException.quoted(first)
                                + ": kvd takes flags alone";
            }
            default -> String.valueOf(bad.getMessage()).replaceAll("\\s+", " ");
        };
    }
}
