package io.quorate.cli.base;

import io.quorate.cli.output.Text;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The options that all commands inherit. A command rejects any of these options that it does not
 * use, because ignoring an option can do harm. For example, if 'delete --revision 2 k' ignored
 * {@code --revision}, it would delete the current value, which the user did not mean.
 *
 * <p>Scripts set some options for all commands, and ignoring those is harmless. So a command
 * accepts the following even if it does not use them:
 *
 * <ul>
 *   <li>values from environment variables;
 *   <li>options that precede 'shell' on the command line;
 *   <li>the options that name the cluster and the user, and {@code --timeout};
 *   <li>an {@code -o} that precedes the command's name.
 * </ul>
 */
public enum SharedOption {
    // The order matters: ofRequests() takes the range from ENDPOINTS to OUTPUT as the options that
    // apply to every request.
    ENDPOINTS,
    CONTEXT,
    TLS_DIR,
    USER,
    PASSWORD_FILE,
    KEY_FILE,
    TIMEOUT,
    OUTPUT,
    KEYSPACE,
    CONSISTENCY,
    REVISION,
    MAX_STALENESS;

    /** The options that apply to every request, plus those in {@code more}. */
    public static Set<SharedOption> ofRequests(SharedOption... more) {
        var all = EnumSet.range(ENDPOINTS, OUTPUT);
        all.addAll(List.of(more));
        return all;
    }

    private String flag() {
        return "--" + Text.lowerCase(this).replace('_', '-');
    }

    /** Throws {@code ParameterException} for an option that the command does not use. */
    public static void check(ParseResult whole) {
        Set<String> given = new TreeSet<>();
        whole.matchedOptions().forEach(option -> given.add(option.longestName()));
        given.remove(OUTPUT.flag());
        ParseResult last = whole;
        while (last.hasSubcommand()) {
            last = last.subcommand();
            last.matchedOptions().forEach(option -> given.add(option.longestName()));
        }
        for (SharedOption anywhere : ofRequests()) {
            if (anywhere != OUTPUT) given.remove(anywhere.flag());
        }
        CommandSpec command = last.commandSpec();
        if (last.isUsageHelpRequested()) return;
        if (!(command.userObject() instanceof KvctlCommand kvctlCommand)) return;
        for (SharedOption option : values()) {
            if (kvctlCommand.uses().contains(option) || !given.contains(option.flag())) continue;
            throw new ParameterException(
                    command.commandLine(), option.flag() + " has no effect on this command");
        }
    }

    public static void hideUnused(CommandSpec command) {
        if (!(command.userObject() instanceof KvctlCommand kvctlCommand)) return;
        for (SharedOption each : values()) {
            OptionSpec option = command.findOption(each.flag());
            if (kvctlCommand.uses().contains(each) || option == null || option.hidden()) continue;
            command.remove(option);
            command.addOption(
                    OptionSpec.builder(option).hidden(true).scopeType(ScopeType.LOCAL).build());
        }
    }
}
