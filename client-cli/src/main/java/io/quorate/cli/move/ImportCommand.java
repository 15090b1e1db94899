package io.quorate.cli.move;

import io.quorate.cli.move.RevisionImportReport.Goal;
import io.quorate.cli.move.source.DumpFile;
import io.quorate.cli.move.source.DumpFormat;
import io.quorate.cli.move.source.EtcdAccess;
import io.quorate.cli.move.source.EtcdSource;
import io.quorate.cli.move.source.MoveException;
import io.quorate.cli.move.source.MoveException.Why;
import io.quorate.cli.move.source.Source;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.ProgressLine;
import io.quorate.cli.output.Text;
import io.quorate.client.Bytes;
import io.quorate.client.KeyspaceState;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorumOptions;
import io.quorate.client.core.Outcome;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

@Command(
        name = "import",
        description = "Stores the keys of an export, of etcd, Consul or Redis, or of a table.",
        footer = {
            "",
            "kvctl checks a whole dump before it stores the first key. It replaces keys that exist",
            "and deletes none. --timeout limits each request, not the whole command.",
            "",
            "kvctl names each key that it must refuse, stores the others, and ends with exit code",
            "1. It ends with 4 if it stopped after a part of the keys.",
            "",
            "Examples:",
            "  kvctl import --dry-run all.jsonl",
            "  kvctl import --keyspace orders --checkpoint orders.state orders.jsonl.gz",
            "  kvctl import settings.csv",
            "  kvctl import --from-etcd 10.0.0.9:2379",
            "  kvctl import --from-etcd etcd:2379 --etcd-cacert ca.pem --etcd-user me \\",
            "      --etcd-password-file password.txt",
            "  kvctl import --keyspace shop --from-etcd etcd:2379 --keep-revisions --follow",
            "  etcdctl get --prefix '' -w json | kvctl import",
            "  consul kv export | kvctl import",
            "  redis-cli --json hgetall settings | kvctl import --format redis"
        })
public final class ImportCommand extends MoveCommand {

    /** How many bytes of a rejected key to print. The key can be megabytes long. */
    private static final int KEY_BYTES_SHOWN = 256;

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description =
                    "The dump: JSON, or CSV or TSV with the columns key and value. In UTF-8 or"
                            + " UTF-16, also in gzip. Default: standard input")
    private Optional<Path> file;

    @Option(
            names = "--format",
            paramLabel = "NAME",
            description =
                    "Who wrote the dump: ${COMPLETION-CANDIDATES}. The default, auto, recognizes"
                            + " all but Redis, and tables without a header.")
    private DumpFormat format = DumpFormat.AUTO;

    @Mixin private EtcdOptions etcdOptions;

    @Option(
            names = "--r",
            paramLabel = "R",
            description = "In a quorum keyspace: how many replicas answer. Default: its own R")
    private Optional<Integer> r = Optional.empty();

    @Option(
            names = "--w",
            paramLabel = "W",
            description = "In a quorum keyspace: how many replicas store a key. Default: its own W")
    private Optional<Integer> w = Optional.empty();

    @Option(names = "--dry-run", description = "Read and check all keys, but store none.")
    private boolean isDry;

    @Option(
            names = "--checkpoint",
            paramLabel = "FILE",
            description =
                    "Note in FILE how far the import is, so that the same command resumes it."
                            + " kvctl deletes FILE at the end.")
    private Optional<Path> checkpoint;

    @Option(
            names = "--fallback-ttl",
            paramLabel = "TIME",
            description =
                    "The time to live of keys whose own is unknown or more than 30 days: 1s to"
                            + " 720h. Default: refuse such keys")
    private Optional<Duration> fallbackTtl;

    @Option(
            names = "--keep-revisions",
            description =
                    "With --from-etcd: keep etcd's revisions, history and lease ids. Needs an"
                            + " empty keyspace with a group of its own. Stop"
                            + " etcd's writers first.")
    private boolean keepsRevisions;

    @Option(
            names = "--follow",
            description =
                    "With --keep-revisions: go on copying while etcd is written, and print"
                            + " the lag. The same command without --follow finishes.")
    private boolean follows;

    @Option(
            names = "--quiet-period",
            paramLabel = "TIME",
            description =
                    "With --keep-revisions: finish only if etcd gets no put for this long, up to"
                            + " 1h. Choose more than the period of its slowest writer. Default: 5s")
    private Duration quietPeriod = Duration.ofSeconds(5);

    @Override
    protected int run(KvClient client) throws IOException {
        Optional<EtcdAccess> etcd = etcdOptions.access(this);
        if (keepsRevisions) return importRevisions(client, etcd);
        rejectOptions("without --keep-revisions", "--follow", "--quiet-period");
        boolean hasNoSource = file.isEmpty() && etcd.isEmpty() && streams().inIsTerminal();
        if (hasNoSource || (file.isPresent() && etcd.isPresent())) {
            throw usageError("give either FILE or --from-etcd HOST:PORT");
        }
        if (etcd.isPresent()) rejectOptions("with --from-etcd", "--format");
        if (isDry) rejectOptions("with --dry-run", "--checkpoint");
        Duration ttl = fallbackTtl.orElse(ImportPolicy.TTL_MIN);
        if (ttl.compareTo(ImportPolicy.TTL_MIN) < 0 || ttl.compareTo(ImportPolicy.TTL_MAX) > 0) {
            throw usageError("--fallback-ttl is from 1s to 720h");
        }
        KeyspaceState target = client.keyspaces().state(keyspace());
        var policy = new ImportPolicy(target.keyspace(), fallbackTtl);
        var run = new Import(policy, prefix(), this::printRefusal, this::wasInterrupted);
        List<String> warnings;
        try (Source source = open(etcd);
                var _ = ProgressLine.show(streams(), "import", run::progress)) {
            warnings =
                    isDry
                            ? run.dryRun(source, client)
                            : run.run(source, client, target, checkpoint);
        } catch (KvException | MoveException | IOException failure) {
            long stored = isDry ? 0 : run.stats().count(KeyOutcome.STORED);
            return stopped(failure, stored, run.mayHaveStoredMore());
        }
        if (wantsJson()) printJson(json -> fields(json, run, warnings));
        else report(run, warnings);
        return run.stats().refusals().isEmpty() ? ExitCode.DONE : ExitCode.NOT_FOUND_OR_REFUSED;
    }

    private int importRevisions(KvClient client, Optional<EtcdAccess> etcd) throws IOException {
        if (etcd.isEmpty() || file.isPresent())
            throw usageError("--keep-revisions needs --from-etcd HOST:PORT, and takes no FILE");
        if (isGiven("--prefix"))
            throw usageError("--keep-revisions copies all keys, and takes no --prefix");
        if (isDry) throw usageError("--keep-revisions has no --dry-run");
        rejectOptions("with --keep-revisions", "--checkpoint", "--format", "--fallback-ttl");
        if (follows) rejectOptions("with --follow", "--quiet-period");
        if (quietPeriod.compareTo(Duration.ofHours(1)) > 0)
            throw usageError("--quiet-period is at most 1h");
        Goal goal = follows ? new Goal.Follow() : new Goal.Finish(quietPeriod);
        return new RevisionImportReport(this).run(client.keyspaces(), etcd.get(), goal);
    }

    private Source open(Optional<EtcdAccess> etcd) throws IOException {
        if (etcd.isPresent()) return new EtcdSource(etcd.get(), prefix(), globals().timeout());
        Path temporary = streams().temporaryDirectory();
        Path path = file.orElse(STANDARD_STREAM);
        if (path.equals(STANDARD_STREAM)) {
            return DumpFile.copyOf("standard input", streams().in(), format, temporary);
        }
        FileErrors.checkIsNoDirectory(path);
        return DumpFile.of(path, format, temporary);
    }

    private int stopped(Exception failure, long stored, boolean mayBeMore) {
        boolean isUnknown = mayBeMore || failure instanceof OutcomeUnknownException;
        if (stored == 0 && !isUnknown)
            return failed(failure, Outcome.NOT_DONE, "nothing was changed");
        String state = "kvctl has stored " + (isUnknown ? "at least " : "") + keys(stored);
        boolean isFinal =
                failure instanceof MoveException why
                        && why.why() != Why.CANCELLED
                        && why.why() != Why.ETCD_UNREACHABLE;
        String next =
                checkpoint.isPresent()
                        ? ". Run the command again for the rest"
                        : ". Without --checkpoint, the next run begins with the first key";
        return failed(failure, Outcome.UNKNOWN, isFinal ? state : state + next);
    }

    private void printRefusal(Bytes key, KeyOutcome why) {
        Bytes start =
                Bytes.wrap(Arrays.copyOf(key.toArray(), Math.min(key.size(), KEY_BYTES_SHOWN)));
        String shown = Text.escaped(start) + (start.size() < key.size() ? "..." : "");
        if (wantsJson())
            printToStderr(Json.of(json -> json.field("refused", why.name()).field("key", key)));
        else printToStderr("kvctl import: refused '" + shown + "': " + why.description() + ".");
    }

    private void report(Import run, List<String> warnings) throws IOException {
        ImportStats stats = run.stats();
        warnings.forEach(warning -> printToStderr("kvctl import: " + warning + "."));
        String amount = keys(stats.count(KeyOutcome.STORED)) + " of " + stats.bytes() + " bytes";
        if (isDry) streams().line("would import " + amount);
        else streams().line("imported " + amount + " " + rate(run.progress()));
        for (KeyOutcome outcome : KeyOutcome.values()) {
            if (outcome == KeyOutcome.STORED || stats.count(outcome) == 0) continue;
            String verb = outcome.isRefusal() ? "refused " : "left out ";
            streams().line(verb + keys(stats.count(outcome)) + ": " + outcome.description());
        }
    }

    private void fields(Json json, Import run, List<String> warnings) {
        ImportStats stats = run.stats();
        json.field("dry_run", isDry);
        json.field("keys", stats.count(KeyOutcome.STORED)).field("bytes", stats.bytes());
        json.field("expired", stats.count(KeyOutcome.EXPIRED)).object("refused");
        stats.refusals().forEach(outcome -> json.field(outcome.name(), stats.count(outcome)));
        rate(json.end().field("warnings", warnings), run.progress());
    }

    @Override
    protected QuorumOptions quorum() {
        return new QuorumOptions(number(r), number(w), false, false);
    }
}
