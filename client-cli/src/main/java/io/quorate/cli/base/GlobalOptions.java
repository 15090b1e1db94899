package io.quorate.cli.base;

import io.quorate.cli.output.Streams;
import io.quorate.client.Batching;
import io.quorate.client.Consistency;
import io.quorate.client.RequestOptions;
import io.quorate.client.Transport;

import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.TypeConversionException;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The options that every subcommand takes. Each has a {@code KVCTL_} environment variable. */
public final class GlobalOptions {

    /** The member addresses of {@code kvctl playground}. The first is also kvd's default. */
    public static final String ENDPOINTS_DEFAULT = "127.0.0.1:7101,127.0.0.1:7102,127.0.0.1:7103";

    private static final Pattern JSON_OPTION = Pattern.compile(" (-o ?=?|--output[ =])json ");

    public enum Format {
        text,
        json
    }

    public enum Level {
        linearizable,
        eventual;

        Consistency consistency() {
            return switch (this) {
                case linearizable -> Consistency.LINEARIZABLE;
                case eventual -> Consistency.EVENTUAL;
            };
        }

        /** Parses a consistency level. Rejects "session" with a hint to use {@code --session}. */
        static final class Names implements ITypeConverter<Level> {
            @Override
            public Level convert(String name) {
                for (Level level : values()) {
                    if (level.name().equalsIgnoreCase(name)) return level;
                }
                if (name.equalsIgnoreCase("session"))
                    throw new TypeConversionException("a session is kept by '--session FILE'");
                throw new TypeConversionException(
                        "expected one of " + List.of(values()) + " but was '" + name + "'");
            }
        }
    }

    @Option(
            names = "--endpoints",
            scope = ScopeType.INHERIT,
            paramLabel = "A,B,C",
            hideParamSyntax = true,
            split = ",",
            defaultValue = ENDPOINTS_DEFAULT,
            description =
                    "The client addresses of the members, each host:port. You need not name all"
                            + " members. Default: ${DEFAULT-VALUE}")
    private List<String> endpoints;

    @Option(
            names = "--context",
            scope = ScopeType.INHERIT,
            paramLabel = "NAME",
            description =
                    "Take the endpoints and other settings from the"
                            + " section [NAME] of ~/.config/quorate/contexts.")
    private Optional<String> context;

    @Option(
            names = "--tls-dir",
            scope = ScopeType.INHERIT,
            paramLabel = "DIR",
            description =
                    "Connect with TLS, and trust the CAs in DIR/ca.crt. If DIR has tls.crt and"
                            + " tls.key, show the members that certificate.")
    private Optional<Path> tlsDirectory;

    @Option(
            names = "--user",
            scope = ScopeType.INHERIT,
            paramLabel = "NAME",
            description = "Sign in as this user. Without --password-file, ask for the password.")
    private Optional<String> user;

    @Option(
            names = "--password-file",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "Read the password of --user from this file.")
    private Optional<Path> passwordFile;

    @Option(
            names = "--key-file",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "Be the user whose API key or JWT is in this file.")
    private Optional<Path> keyFile;

    /** The effective user, password file and key file, merged from all sources by precedence. */
    private Login login = Login.NONE;

    @Option(
            names = "--timeout",
            scope = ScopeType.INHERIT,
            paramLabel = "TIME",
            defaultValue = "5s",
            description =
                    "How long the command may take, retries included: 500ms, 5s, 2m. Default:"
                            + " ${DEFAULT-VALUE}")
    private Duration timeout;

    @Option(
            names = {"-o", "--output"},
            scope = ScopeType.INHERIT,
            paramLabel = "FORMAT",
            defaultValue = "text",
            description =
                    "How to print results: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}")
    private Format format;

    @Option(
            names = "--keyspace",
            scope = ScopeType.INHERIT,
            paramLabel = "NAME",
            defaultValue = "",
            description = "The keyspace of the keys. Default: the keyspace 'default'")
    private String keyspace;

    @Option(
            names = "--consistency",
            scope = ScopeType.INHERIT,
            paramLabel = "LEVEL",
            converter = Level.Names.class,
            description =
                    "linearizable: a read shows every write that was acknowledged before it began."
                            + " eventual: any member answers at once with what it has, which may be"
                            + " old. Default: linearizable, or R replicas in a quorum keyspace")
    private Optional<Level> level;

    @Option(
            names = "--revision",
            scope = ScopeType.INHERIT,
            paramLabel = "R",
            description =
                    "Read the keys as they were at this revision. Any member can answer, and"
                            + " --consistency has no effect.")
    private Optional<Long> revision;

    @Option(
            names = "--max-staleness",
            scope = ScopeType.INHERIT,
            paramLabel = "TIME",
            description =
                    "Read a state that is at most this old: 100ms, 2s. Any member that is up to"
                            + " date enough answers at once, and --consistency has no effect.")
    private Optional<Duration> maxStaleness;

    /**
     * Finds the output format by searching the raw arguments and the environment. This works even
     * if the command line cannot be parsed, so a usage error can be printed as JSON.
     */
    public static Format requestedFormat(String[] args, Map<String, String> environment) {
        String all = " " + String.join(" ", args) + " ";
        boolean isJson =
                JSON_OPTION.matcher(all).find()
                        || (environment.getOrDefault("KVCTL_OUTPUT", "").equals("json")
                                && !all.contains(" -o")
                                && !all.contains(" --output"));
        return isJson ? Format.json : Format.text;
    }

    /**
     * Applies a kvctl context (the saved settings for one cluster), if the command connects to a
     * cluster. The order of precedence, highest first, is: command-line options, a context that the
     * user selected by name, environment variables, and the default context.
     */
    public void enterContext(ParseResult parsed, Streams streams) {
        List<CommandLine> commands = parsed.asCommandLineList();
        CommandLine last = commands.getLast();
        boolean needsCluster =
                last.getCommand() instanceof KvctlCommand command
                        && command.uses().contains(SharedOption.ENDPOINTS);
        if (!needsCluster || commands.stream().anyMatch(CommandLine::isUsageHelpRequested)) return;
        var typed =
                new Login(
                        user.filter(_ -> isTyped("--user", commands)),
                        passwordFile.filter(_ -> isTyped("--password-file", commands)),
                        keyFile.filter(_ -> isTyped("--key-file", commands)));
        // If the only credential on the command line is a user's certificate, ignore any password
        // or API key from the environment or from kvctl's saved contexts. Otherwise the server
        // would use that password or key instead of the certificate.
        boolean isByCertificate =
                typed.equals(Login.NONE)
                        && isTyped("--tls-dir", commands)
                        && tlsDirectory.filter(UserCertificate::isIn).isPresent();
        Login ofVariables = isByCertificate ? Login.NONE : Login.of(streams.environment());
        login = typed.over(ofVariables);
        if (context.isPresent() && streams.in() instanceof Streams.NoInput) {
            throw new ParameterException(last, "a shell has one context: name it before 'shell'");
        }
        Predicate<String> contextMaySet = option -> !winsOverContext(option, commands, streams);
        if (context.isEmpty() && !contextMaySet.test("--endpoints")) return;
        boolean isTyped = isTyped("--context", commands) || isTyped("--endpoints", commands);
        if (!isTyped && !streams.environment().getOrDefault("KVCTL_ENDPOINTS", "").isEmpty()) {
            throw new ParameterException(
                    last, "KVCTL_CONTEXT and KVCTL_ENDPOINTS both name a cluster; unset one");
        }
        Optional<ContextFile.Context> found;
        try {
            found = ContextFile.find(context, streams.environment());
        } catch (IllegalArgumentException wrong) {
            throw new ParameterException(last, wrong.getMessage(), wrong);
        }
        if (found.isEmpty()) return;
        enter(found.get(), contextMaySet);
        if (isByCertificate) return;
        Login ofContext = found.get().login();
        if (context.isPresent()) login = typed.over(ofContext.withPasswordOf(ofVariables));
        else login = login.over(ofContext);
    }

    /** The name of the environment variable that sets an option's default. */
    public static String variable(OptionSpec option) {
        String name = option.longestName().replace("--", "").replace('-', '_');
        return "KVCTL_" + name.toUpperCase(Locale.ROOT);
    }

    private static boolean isTyped(String option, List<CommandLine> commands) {
        return commands.stream().anyMatch(each -> each.getParseResult().hasMatchedOption(option));
    }

    private boolean winsOverContext(String option, List<CommandLine> commands, Streams streams) {
        if (isTyped(option, commands)) return true;
        String variable = variable(commands.getFirst().getCommandSpec().findOption(option));
        return context.isEmpty() && !streams.environment().getOrDefault(variable, "").isEmpty();
    }

    private void enter(ContextFile.Context found, Predicate<String> contextMaySet) {
        if (contextMaySet.test("--endpoints")) endpoints = found.endpoints();
        if (contextMaySet.test("--keyspace")) keyspace = found.keyspace().orElse(keyspace);
        if (contextMaySet.test("--timeout")) timeout = found.timeout().orElse(timeout);
        if (contextMaySet.test("--tls-dir"))
            tlsDirectory = found.tlsDirectory().or(() -> tlsDirectory);
    }

    /** The options as environment variables. Commands in kvctl's shell use them as defaults. */
    public Map<String, String> environment() {
        Map<String, String> all = new TreeMap<>();
        all.put("KVCTL_ENDPOINTS", String.join(",", endpoints));
        // Clear the kvctl context's name: its saved settings are already in the other variables.
        all.put("KVCTL_CONTEXT", "");
        all.put("KVCTL_TIMEOUT", timeout.toMillis() + "ms");
        all.put("KVCTL_OUTPUT", format.name());
        all.put("KVCTL_KEYSPACE", keyspace);
        tlsDirectory.ifPresent(path -> all.put("KVCTL_TLS_DIR", path.toString()));
        all.putAll(login.environment());
        level.ifPresent(named -> all.put("KVCTL_CONSISTENCY", named.name()));
        revision.ifPresent(at -> all.put("KVCTL_REVISION", Long.toString(at)));
        maxStaleness.ifPresent(time -> all.put("KVCTL_MAX_STALENESS", time.toMillis() + "ms"));
        return all;
    }

    public boolean json() {
        return format == Format.json;
    }

    public Optional<String> context() {
        return context;
    }

    /** The keyspace's name; empty if none is given. */
    public String keyspace() {
        return keyspace;
    }

    public Level level() {
        return level.orElse(Level.linearizable);
    }

    /** The endpoints, each trimmed, since the user may put spaces after the separating commas. */
    public List<String> endpoints() {
        return endpoints.stream().map(String::strip).toList();
    }

    public Duration timeout() {
        return timeout;
    }

    /**
     * The timeout, keyspace and consistency level of a command's requests.
     *
     * @param used the shared options that this command supports. An unsupported consistency option,
     *     such as {@code --revision}, is ignored, because it may come from an environment variable
     *     that the user set for other commands
     * @throws IllegalArgumentException if the options are invalid
     */
    RequestOptions requestOptions(Set<SharedOption> used) {
        var options = RequestOptions.defaults().withTimeout(timeout).withKeyspace(keyspace);
        var at = revision.filter(_ -> used.contains(SharedOption.REVISION));
        var within = maxStaleness.filter(_ -> used.contains(SharedOption.MAX_STALENESS));
        if (at.isPresent() && within.isPresent()) {
            throw new IllegalArgumentException("give either --revision or --max-staleness");
        }
        var plain = level.filter(_ -> used.contains(SharedOption.CONSISTENCY));
        return at.map(Consistency::atRevision)
                .or(() -> within.map(Consistency::bounded))
                .or(() -> plain.map(Level::consistency))
                .map(options::withConsistency)
                .orElse(options);
    }

    /** A command's connection settings. Throws IllegalArgumentException if an endpoint is a URL. */
    Clients.Settings settings(Transport transport, Batching batching) {
        for (String endpoint : endpoints) {
            if (!endpoint.contains("://")) continue;
            String address = endpoint.replaceFirst(".*://", "");
            throw new IllegalArgumentException(
                    "write endpoints as host:port: " + address + " instead of " + endpoint);
        }
        return new Clients.Settings(
                List.copyOf(endpoints), tlsDirectory, login, transport, batching);
    }
}
