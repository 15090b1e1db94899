package io.quorate.cli.verify;

import io.quorate.cli.base.Futures;
import io.quorate.cli.base.KeyspaceScopedCommand;
import io.quorate.cli.base.KeyspacesOption;
import io.quorate.cli.output.ErrorMessages;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.ProgressLine;
import io.quorate.cli.status.MemberStatuses;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Transport;
import io.quorate.verify.Anomaly;
import io.quorate.verify.History;
import io.quorate.verify.HistoryText;
import io.quorate.verify.Operation;
import io.quorate.verify.WholeLines;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

@Command(
        name = "verify",
        customSynopsis = {
            "kvctl verify [OPTIONS] [--seconds S] [--model MODEL]",
            "       kvctl verify --check FILE [--model MODEL]"
        },
        description = "Tests whether the cluster keeps its guarantees.",
        footer = {
            "",
            "Clients get, put, delete, compare and append at the same time, on every member. They",
            "also use pipelines, exactly-once writes and a lock. kvctl records all answers, and",
            "then looks for those that a correct cluster cannot give. The clients use only keys",
            "under verify/, and kvctl deletes these keys at the end. You can kill members and take",
            "their disks away meanwhile.",
            "",
            "A long test has rounds of 400,000 operations, or fewer with many keys. The report",
            "and --history show the last round: the first one that does not pass ends the test.",
            "",
            "With --keyspaces, each keyspace has its own clients, keys and report, and its record",
            "is saved as FILE.NAME.",
            "",
            "Each checker looks at other properties:",
            "  linearizability      each key: one order of all operations explains every answer",
            "  order of revisions   all keys: the revisions are such an order and fit real time",
            "  list-append cycles   transactions: no two of them each had to come before the other",
            "  session guarantees   every session saw all that it had written and read",
            "  order of pipelines   no operation overtook an earlier write of its pipeline",
            "  fences of locks      no holder wrote after a later one, or after its lock had ended",
            "",
            "The model 'quorum' is no part of 'all'. It tests new quorum keyspaces of siblings,",
            "counters and sets with every R and W, and deletes them. A lost disk may break a",
            "promise.",
            "Nor is 'transactions'. It makes three groups, moves amounts between accounts in them,",
            "and appends to lists in several at once. It checks the sum, and looks for cycles.",
            "Nor is 'partitions'. It makes a partitioned keyspace, and checks its keys, ranges and",
            "sessions, and a watch that often goes on from its token.",
            "",
            "Exit codes: 0 if all guarantees hold; 7 if one was broken, and kvctl then prints the",
            "operations that show it; 8 if a checker could not decide; 3 if no request was",
            "answered. Ctrl-C ends the test early, and kvctl checks what it has recorded.",
            "",
            "Examples:",
            "  kvctl verify",
            "  kvctl verify --seconds 60 --clients 16 --model sessions",
            "  kvctl verify --history run.history      also save the record",
            "  kvctl verify --check run.history        check it again"
        })
public final class VerifyCommand extends KeyspaceScopedCommand {

    private static final int SECONDS_MAX = 24 * 3600;
    private static final int CLIENTS_MAX = 1_000;
    private static final int KEYS_MAX = 10_000;

    /** The bound on random seeds, since JSON readers keep integers exact only up to 2^53. */
    private static final long SEEDS = 1L << 53;

    /** How long the checkers may take after Ctrl-C, on top of the time for outstanding requests. */
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(60);

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "How long the clients work. Default: ${DEFAULT-VALUE}")
    private int seconds = 10;

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "How many clients work at the same time. Default: ${DEFAULT-VALUE}")
    private int clients = 8;

    @Option(
            names = "--keys",
            paramLabel = "K",
            description =
                    "How many keys the clients share. With fewer keys, more requests meet on"
                            + " one key. Default: ${DEFAULT-VALUE}")
    private int keys = 16;

    @Option(
            names = "--model",
            paramLabel = "MODEL",
            description = "What to check: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}")
    private Model model = Model.ALL;

    @Option(
            names = "--seed",
            paramLabel = "SEED",
            description =
                    "Repeat the choices of the run that printed this seed, as far as the"
                            + " answers allow.")
    private Optional<Long> seed;

    @Option(
            names = "--history",
            paramLabel = "FILE",
            description = "Save the record of all answers to FILE, which must not exist yet.")
    private Optional<Path> history;

    @Option(
            names = "--check",
            paramLabel = "FILE",
            description = "Check a saved record. The cluster is not needed.")
    private Optional<Path> check;

    @Option(
            names = "--overload",
            description =
                    "Also send more large writes than the cluster can take. This slows down or"
                            + " fails the requests of all its other clients.")
    private boolean overloads;

    @Mixin private KeyspacesOption keyspaces;

    @Override
    protected Transport transport() {
        return Transport.EPOLL;
    }

    @Override
    protected int run(KvClient client) throws IOException {
        checkRange("--seconds", seconds, 1, SECONDS_MAX);
        checkRange("--clients", clients, 1, CLIENTS_MAX);
        checkRange("--keys", keys, 1, KEYS_MAX);
        if (model.makesKeyspaces()) {
            String task = "with '--model " + model + "'";
            rejectOptions(task, "--check", "--history", "--overload", "--keyspaces");
            if (isGiven("--keyspace"))
                throw usageError("'--model " + model + "' makes a keyspace of its own");
        }
        if (check.isPresent()) {
            if (history.isPresent()) throw usageError("give either --history or --check");
            rejectOptions(
                    "with --check",
                    "--seconds",
                    "--clients",
                    "--keys",
                    "--seed",
                    "--overload",
                    "--keyspaces");
            return checkFile(check.get());
        }
        List<String> names = keyspaces.of(this);
        if (overloads && names.size() > 1) throw usageError("--overload takes one keyspace");
        if (keyspaces.areNamed()) names.forEach(client.keyspaces()::describe);
        if (history.isPresent()) {
            for (String name : names) createFile(historyOf(name));
        }
        WorkloadRun.Settings settings = settings(client, names.size());
        return model.makesKeyspaces()
                ? runInNewKeyspaces(client, settings)
                : runRounds(client, names, settings);
    }

    private Path historyOf(String keyspace) {
        Path file = history.orElseThrow();
        return keyspaces.areNamed() ? Path.of(file + "." + keyspace) : file;
    }

    private WorkloadRun.Settings settings(KvClient client, int keyspaceCount) {
        var random = new SplittableRandom();
        return new WorkloadRun.Settings(
                MemberStatuses.addresses(client, globals().endpoints()),
                "verify/" + HexFormat.of().toHexDigits(random.nextLong()) + "/",
                clients,
                keys,
                Duration.ofSeconds(seconds),
                model,
                seed.orElseGet(() -> random.nextLong(SEEDS)),
                overloads ? Load.OVERLOAD : Load.NORMAL,
                WorkloadRun.OPERATIONS_MAX / keyspaceCount);
    }

    /** Runs a workload with a progress line, and lets Ctrl-C stop it. */
    private <T> T supervise(Supplier<T> run, Runnable stop, LongSupplier soFar) {
        interruption().onInterrupt(stop, globals().timeout().plus(CHECK_TIMEOUT));
        try (var _ = ProgressLine.show(streams(), "verify", soFar)) {
            return run.get();
        }
    }

    private int runInNewKeyspaces(KvClient client, WorkloadRun.Settings settings)
            throws IOException {
        String keyspace = String.join("-", settings.prefix().split("/"));
        WorkloadDriver<List<Finding>> run =
                switch (model) {
                    case QUORUM -> new QuorumWorkloadRun(client, keyspace, settings);
                    case PARTITIONS -> new PartitionWorkloadRun(client, keyspace, settings);
                    default -> new TxnWorkloadRun(client, keyspace, settings);
                };
        List<Finding> findings;
        try {
            findings = supervise(run::run, run::stop, run::soFar);
        } finally {
            for (var left : run.leftBehind().entrySet()) {
                String advice = "; run 'kvctl keyspace delete " + left.getKey() + "'.";
                printNote(ErrorMessages.cause(left.getValue()) + advice);
            }
        }
        var verdicts = new VerdictPrinter(findings, Anomaly::operations);
        if (wantsJson()) {
            Json json = verdicts.beginJson(model).field("seed", settings.seed());
            verdicts.checks(json.field("recorded", run.soFar()).field("failed", run.failures()));
            streams().line(json.end().toString());
        } else {
            String by =
                    " by " + clients + " clients at " + settings.addresses().size() + " members";
            String failures = ", and " + run.failures() + " failures; seed " + settings.seed();
            streams().line(run.soFar() + " operations" + by + failures + "\n");
            verdicts.print(streams());
        }
        return verdicts.exitCode();
    }

    private int runRounds(KvClient client, List<String> names, WorkloadRun.Settings settings)
            throws IOException {
        var all =
                names.stream()
                        .map(name -> new WorkloadRounds(client.keyspace(name), settings))
                        .toList();
        Runnable stop = () -> all.forEach(WorkloadRounds::stop);
        LongSupplier soFar = () -> all.stream().mapToLong(WorkloadRounds::soFar).sum();
        var last = supervise(() -> WorkloadRounds.runAll(all), stop, soFar);
        int code = ExitCode.DONE;
        for (int i = 0; i < names.size(); i++) {
            if (last.get(i).isCompletedExceptionally()) continue;
            if (i > 0 && !wantsJson()) streams().line("");
            int exitCode = conclude(names.get(i), settings.prefix(), last.get(i).join());
            if (code == ExitCode.DONE || exitCode == ExitCode.VIOLATED) code = exitCode;
        }
        var unread = all.stream().flatMap(rounds -> rounds.unread().stream()).distinct();
        unread.forEach(address -> printNote(address + " did not answer the last reads."));
        // If the test of a keyspace ended with an exception, throw that exception now. But if a
        // violation was found, its exit code takes precedence.
        if (code != ExitCode.VIOLATED) last.forEach(Futures::await);
        return code;
    }

    /** Reports on one keyspace, and returns its exit code. */
    private int conclude(String keyspace, String prefix, WorkloadRounds.Last last)
            throws IOException {
        History seen = last.seen();
        for (KvException why : last.run().leftBehind().values()) {
            String left = "the keys under " + prefix + " could not be deleted (" + why.getMessage();
            long minutes = WorkloadRun.LEFT_BEHIND.toMinutes();
            printNote(left + "); the cluster deletes them within " + minutes + " minutes.");
        }
        boolean isLost = history.isPresent() && !saveHistory(keyspace, seen);
        Optional<String> named = Optional.of(keyspace).filter(_ -> keyspaces.areNamed());
        int code = print(VerifyReport.ofRun(named, last));
        if (code != ExitCode.DONE && history.isEmpty()) saveHistory(keyspace, seen);
        return isLost && code == ExitCode.DONE ? ExitCode.BROKEN_STREAM : code;
    }

    private int checkFile(Path file) throws IOException {
        History seen = readHistory(file);
        VerifyReport report;
        try {
            report = VerifyReport.ofFile(file, seen, model);
        } catch (IllegalArgumentException invalid) {
            throw usageError("the history cannot be checked: " + invalid.getMessage());
        }
        return print(report);
    }

    private int print(VerifyReport report) throws IOException {
        if (report.history().operations().stream().noneMatch(Operation::isOk)) {
            printNote("no request was answered, so there is nothing to check.");
            return ExitCode.UNREACHABLE;
        }
        if (wantsJson()) streams().line(report.json());
        else report.print(streams());
        return report.verdicts().exitCode();
    }

    private History readHistory(Path file) throws IOException {
        FileErrors.checkIsNoDirectory(file);
        try (InputStream in = Files.newInputStream(file)) {
            var lines = new WholeLines(in);
            var text = new InputStreamReader(lines, StandardCharsets.UTF_8.newDecoder());
            History seen = HistoryText.read(new BufferedReader(text));
            String why = "it has no line end, so it may be cut. If it is whole, add one.";
            lines.leftOut()
                    .ifPresent(line -> printNote("line " + line + " is not checked: " + why));
            return seen;
        } catch (NoSuchFileException gone) {
            throw usageError("there is no file " + file);
        } catch (IllegalArgumentException mangled) {
            throw usageError(file + " is not a history: " + mangled.getMessage());
        } catch (UncheckedIOException unreadable) {
            if (!(unreadable.getCause() instanceof CharacterCodingException)) {
                throw unreadable.getCause();
            }
            throw usageError(file + " is not a history: it is not text");
        }
    }

    /** Creates the history file before the workload runs, so that a wrong path fails at once. */
    private void createFile(Path file) throws IOException {
        try {
            Files.createFile(file);
        } catch (FileAlreadyExistsException there) {
            throw usageError("the file " + file + " exists already");
        } catch (NoSuchFileException nowhere) {
            throw usageError("there is no directory for " + file);
        }
    }

    private static void write(History seen, Path file) throws IOException {
        try (Writer out = Files.newBufferedWriter(file, StandardOpenOption.WRITE)) {
            HistoryText.write(seen, out);
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
    }

    /**
     * Saves the recorded operations to the {@code --history} file, and returns true on success.
     * Without {@code --history}, only a run that did not pass is saved, to a temporary file. That
     * history is worth keeping, because another run might not reproduce the fault.
     */
    private boolean saveHistory(String keyspace, History seen) {
        String record = "the record of all answers ";
        try {
            Path file =
                    history.isPresent()
                            ? historyOf(keyspace)
                            : Files.createTempFile("kvctl-verify-", ".history");
            write(seen, file);
            if (history.isEmpty()) printNote(record + "is saved in " + file + ".");
            return true;
        } catch (IOException notSaved) {
            printNote(record + "is lost: " + FileErrors.message(notSaved) + ".");
            return false;
        }
    }
}
