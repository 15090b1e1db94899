package io.quorate.cli;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_OPTION_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_OPTION_LIST_HEADING;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.auth.AuthCommand;
import io.quorate.cli.auth.RoleCommand;
import io.quorate.cli.auth.UserCommand;
import io.quorate.cli.backup.BackupCommand;
import io.quorate.cli.backup.SnapshotCommand;
import io.quorate.cli.base.Arguments;
import io.quorate.cli.base.Clients;
import io.quorate.cli.base.CommandContext;
import io.quorate.cli.base.CommandGroup;
import io.quorate.cli.base.DurationConverter;
import io.quorate.cli.base.GlobalOptions;
import io.quorate.cli.base.Interruption;
import io.quorate.cli.base.SharedOption;
import io.quorate.cli.bench.BenchCommand;
import io.quorate.cli.cert.CertCommand;
import io.quorate.cli.doctor.DoctorCommand;
import io.quorate.cli.group.GroupCommand;
import io.quorate.cli.group.TransferLeaderCommand;
import io.quorate.cli.keyspace.KeyspaceCommand;
import io.quorate.cli.kv.DeleteCommand;
import io.quorate.cli.kv.ElementsCommand;
import io.quorate.cli.kv.GetCommand;
import io.quorate.cli.kv.IncrCommand;
import io.quorate.cli.kv.LsCommand;
import io.quorate.cli.kv.PutCommand;
import io.quorate.cli.kv.RangeCommand;
import io.quorate.cli.kv.ResolveCommand;
import io.quorate.cli.kv.SessionCommand;
import io.quorate.cli.kv.SetMembersCommand;
import io.quorate.cli.kv.WatchCommand;
import io.quorate.cli.lease.LeaseCommand;
import io.quorate.cli.lock.ElectCommand;
import io.quorate.cli.lock.LockCommand;
import io.quorate.cli.maintenance.CompactCommand;
import io.quorate.cli.maintenance.DigestCommand;
import io.quorate.cli.member.MemberCommand;
import io.quorate.cli.move.ExportCommand;
import io.quorate.cli.move.ImportCommand;
import io.quorate.cli.move.RewindCommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.OutputPipe;
import io.quorate.cli.output.Streams;
import io.quorate.cli.placement.PlacementCommand;
import io.quorate.cli.shell.ShellCommand;
import io.quorate.cli.standby.StandbyCommand;
import io.quorate.cli.status.HealthCommand;
import io.quorate.cli.status.StatusCommand;
import io.quorate.cli.status.TopCommand;
import io.quorate.cli.txn.TransactionsCommand;
import io.quorate.cli.txn.TxnCommand;
import io.quorate.cli.verify.VerifyCommand;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** kvctl: the command line of Quorate. */
@Command(
        name = "kvctl",
        synopsisSubcommandLabel = "COMMAND",
        abbreviateSynopsis = true,
        optionListHeading = "%nOptions that the commands share:%n",
        commandListHeading = "",
        description = "Reads and writes a Quorate cluster, and manages its members.",
        footer = {
            "",
            "Examples:",
            "  kvctl playground                    start three nodes on this machine",
            "  kvctl put greeting hello            store a value",
            "  kvctl get greeting                  read it",
            "  kvctl range --prefix user/          read all keys that begin with user/",
            "  kvctl status                        show which member leads, lags or is down",
            "  kvctl member list                   show the members, and which of them vote",
            "  kvctl get --session mine greeting   read at least what this session has seen",
            "  kvctl put -- -key value             store a key that begins with '-'",
            "  kvctl shell                         run many commands over the same connections",
            "",
            "'kvctl COMMAND --help' or 'kvctl help COMMAND' explains a command and its options.",
            "",
            "These environment variables set the defaults of the options that commands share:",
            "KVCTL_ENDPOINTS, KVCTL_TIMEOUT, KVCTL_OUTPUT, KVCTL_KEYSPACE, KVCTL_CONSISTENCY,",
            "KVCTL_REVISION, KVCTL_MAX_STALENESS, KVCTL_CONTEXT, KVCTL_TLS_DIR, KVCTL_USER,",
            "KVCTL_PASSWORD_FILE, KVCTL_KEY_FILE.",
            "",
            "The file ~/.config/quorate/contexts names clusters, for --context. The context",
            "[default] applies if you name neither a context nor endpoints:",
            "  [prod]",
            "  endpoints = 10.0.0.1:7101,10.0.0.2:7101,10.0.0.3:7101",
            "  tls-dir = /etc/quorate/alice",
            "",
            "Exit codes:",
            "    0  The command is done.",
            "    1  The key does not exist, or the cluster refused the command.",
            "    2  The command line is wrong.",
            "    3  No member could be reached, or none could serve the command.",
            "    4  The outcome of a write is unknown: it may have taken effect, or may still.",
            "    5  Standard input, standard output or a file failed.",
            "    6  A compare of a transaction, or the condition of a put, did not hold.",
            "    7  'verify' found that the cluster broke a guarantee.",
            "    8  'verify' could not decide, or a backup could not be checked.",
            "    9  'lock' or 'elect' lost the lock or the leadership.",
            "   10  'get' found several values of a key in a quorum keyspace.",
            "  130  Ctrl-C interrupted the command, and nothing was changed."
        })
public final class Kvctl extends CommandContext implements Callable<Integer> {

    /** The arguments that kvctl assumes if it is started on a terminal without any. */
    private static final String[] SHELL = {"shell"};

    @Spec private CommandSpec spec;

    @Option(
            names = {"-h", "--help"},
            scope = ScopeType.INHERIT,
            usageHelp = true,
            description = "Show this help.")
    @SuppressWarnings("UnusedVariable") // only picocli reads it
    private boolean help;

    @Option(names = "--version", description = "Show the version.")
    private boolean version;

    private Kvctl(Streams streams, Interruption interruption, Clients clients) {
        super(streams, interruption, clients);
    }

    public static void main(String[] args) {
        var streams = Streams.ofProcess();
        var interruption = new Interruption(OutputPipe::awaitReaderGone);
        Runtime.getRuntime().addShutdownHook(new Thread(interruption::onShutdown, "interrupted"));
        String[] given =
                args.length == 0 && streams.isInteractive() ? SHELL : Arguments.exact(args);
        int code = run(given, streams, interruption, Clients.perCommand());
        Runtime.getRuntime().halt(code);
    }

    /** Runs one command, and returns its {@link ExitCode}. */
    public static int run(String[] args, Streams streams) {
        return run(args, streams, new Interruption(), Clients.perCommand());
    }

    public static int run(
            String[] given, Streams streams, Interruption interruption, Clients clients) {
        String[] args = withHelpOption(given);
        int code;
        try {
            if (VersionCommand.isAskedBy(args)) {
                code = VersionCommand.printText(streams);
            } else {
                // picocli's writer would hide a failed write, so help is printed from a buffer.
                var help = new StringWriter();
                var line = commandLine(args, new Kvctl(streams, interruption, clients), help);
                code = line.execute(OptionOrder.behindCommand(line, args));
                if (!help.getBuffer().isEmpty()) streams.write(help.toString().getBytes(UTF_8));
            }
            if (code != ExitCode.BROKEN_STREAM) streams.flush();
        } catch (Streams.BrokenStream broken) {
            code = CommandErrors.report(streams, broken);
        }
        streams.err().flush();
        return code;
    }

    /** Rewrites {@code kvctl help put} as {@code kvctl put --help}. */
    private static String[] withHelpOption(String[] args) {
        if (args.length == 0 || !args[0].equals("help")) return args;
        return Stream.concat(Stream.of(args).skip(1), Stream.of("--help")).toArray(String[]::new);
    }

    /**
     * All subcommands by name. To appear in the help, a subcommand must also be listed under a
     * heading in {@link CommandList}.
     */
    private static Map<String, Supplier<Callable<Integer>>> subcommands() {
        var all = new LinkedHashMap<String, Supplier<Callable<Integer>>>();
        all.put("put", PutCommand::new);
        all.put("get", GetCommand::new);
        all.put("delete", DeleteCommand::new);
        all.put("resolve", ResolveCommand::new);
        all.put("incr", IncrCommand::new);
        all.put("sadd", ElementsCommand.Add::new);
        all.put("srem", ElementsCommand.Remove::new);
        all.put("smembers", SetMembersCommand::new);
        all.put("range", RangeCommand::new);
        all.put("ls", LsCommand::new);
        all.put("watch", WatchCommand::new);
        all.put("session", SessionCommand::new);
        all.put("txn", TxnCommand::new);
        all.put("lease", LeaseCommand::new);
        all.put("keyspace", KeyspaceCommand::new);
        all.put("group", GroupCommand::new);
        all.put("transactions", TransactionsCommand::new);
        all.put("compact", CompactCommand::new);
        all.put("lock", LockCommand::new);
        all.put("elect", ElectCommand::new);
        all.put("status", StatusCommand::new);
        all.put("health", HealthCommand::new);
        all.put("doctor", DoctorCommand::new);
        all.put("top", TopCommand::new);
        all.put("member", MemberCommand::new);
        all.put("transfer-leader", TransferLeaderCommand::new);
        all.put("backup", BackupCommand::new);
        all.put("snapshot", SnapshotCommand::new);
        all.put("export", ExportCommand::new);
        all.put("import", ImportCommand::new);
        all.put("rewind", RewindCommand::new);
        all.put("placement", PlacementCommand::new);
        all.put("standby", StandbyCommand::new);
        all.put("digest", DigestCommand::new);
        all.put("auth", AuthCommand::new);
        all.put("user", UserCommand::new);
        all.put("role", RoleCommand::new);
        all.put("cert", CertCommand::new);
        all.put("bench", BenchCommand::new);
        all.put("verify", VerifyCommand::new);
        all.put("shell", () -> new ShellCommand(Kvctl::run, Kvctl::whole));
        all.put("playground", PlaygroundCommand::new);
        all.put("completion", CompletionCommand::new);
        all.put("version", VersionCommand::new);
        return all;
    }

    static Set<String> commands() {
        return subcommands().keySet();
    }

    /** Builds the picocli model with every subcommand, for help and completion. */
    public static CommandLine whole(Streams streams) {
        return model(new Kvctl(streams, new Interruption(), Clients.perCommand()), List.of());
    }

    /**
     * Builds the picocli model with only the subcommands that the arguments name, or with all
     * subcommands if the arguments name none. Each subcommand in the model slows kvctl's startup.
     */
    private static CommandLine model(Kvctl kvctl, List<String> args) {
        var line = new CommandLine(kvctl);
        var wanted = subcommands();
        if (args.stream().anyMatch(wanted::containsKey)) wanted.keySet().retainAll(args);
        wanted.forEach((name, command) -> line.addSubcommand(name, command.get()));
        line.getSubcommands().values().forEach(Kvctl::prepareHelp);
        return line.registerConverter(Duration.class, new DurationConverter());
    }

    private static void prepareHelp(CommandLine command) {
        SharedOption.hideUnused(command.getCommandSpec());
        var help = command.getCommandSpec().usageMessage();
        help.abbreviateSynopsis(true)
                .parameterListHeading("%n")
                .optionListHeading("%n")
                .commandListHeading("%nCommands:%n");
        if (command.getCommand() instanceof CommandGroup) {
            // A parent command such as 'kvctl lease' lists no options; its subcommands do.
            var sections = new ArrayList<>(help.sectionKeys());
            sections.removeAll(List.of(SECTION_KEY_OPTION_LIST_HEADING, SECTION_KEY_OPTION_LIST));
            help.sectionKeys(sections);
        }
        command.getSubcommands().values().forEach(Kvctl::prepareHelp);
    }

    private static CommandLine commandLine(String[] args, Kvctl kvctl, StringWriter help) {
        Streams streams = kvctl.streams;
        CommandLine line = model(kvctl, List.of(args));
        listCommandsFirst(line.getCommandSpec().usageMessage());
        return line.setOut(new PrintWriter(help, true))
                .setErr(streams.err())
                .setExpandAtFiles(false)
                .setAllowSubcommandsAsOptionParameters(true)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setUsageHelpWidth(100)
                .setColorScheme(
                        CommandLine.Help.defaultColorScheme(streams.colours() ? Ansi.ON : Ansi.OFF))
                .setDefaultValueProvider(argument -> fromEnvironment(argument, streams))
                .setExecutionStrategy(parsed -> {
                    SharedOption.check(parsed);
                    kvctl.globals.enterContext(parsed, streams);
                    return new CommandLine.RunLast().execute(parsed);
                })
                .setParameterExceptionHandler(
                        (wrong, words) -> CommandErrors.usage(streams, wrong, words))
                .setExecutionExceptionHandler(
                        (failure, command, _) -> CommandErrors.report(streams, command, failure));
    }

    private static void listCommandsFirst(UsageMessageSpec help) {
        var sections = new ArrayList<>(help.sectionKeys());
        sections.remove(SECTION_KEY_COMMAND_LIST);
        sections.add(sections.indexOf(SECTION_KEY_OPTION_LIST_HEADING), SECTION_KEY_COMMAND_LIST);
        help.sectionKeys(sections).sectionMap().put(SECTION_KEY_COMMAND_LIST, CommandList::render);
    }

    /**
     * The value of a global option's environment variable. Returns null if there is none, so that
     * picocli uses the option's own default.
     */
    private static String fromEnvironment(ArgSpec argument, Streams streams) {
        if (!(argument instanceof OptionSpec option)) return null;
        if (!option.inherited() && option.scopeType() != ScopeType.INHERIT) return null;
        String value = streams.environment().get(GlobalOptions.variable(option));
        return value == null || value.isEmpty() ? null : value;
    }

    @Override
    public Integer call() throws Streams.BrokenStream {
        if (version) return VersionCommand.printText(streams);
        throw new ParameterException(spec.commandLine(), "a command is missing");
    }
}
