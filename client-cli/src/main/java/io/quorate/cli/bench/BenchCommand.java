package io.quorate.cli.bench;

import io.quorate.cli.base.Interruption;
import io.quorate.cli.base.KeyspacesOption;
import io.quorate.cli.base.ReadQuorumOptions;
import io.quorate.cli.base.SharedOption;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.base.WriteQuorumOptions;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.ProgressLine;
import io.quorate.client.Batching;
import io.quorate.client.KvClient;
import io.quorate.client.Limits;
import io.quorate.client.QuorumOptions;
import io.quorate.client.QuorumSettings;
import io.quorate.client.Ring;
import io.quorate.client.Transport;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;

@Command(
        name = "bench",
        description = "Measures how fast the cluster does puts or gets.",
        footer = {
            "",
            "put   stores random values under the keys bench/000000000, bench/000000001 and so on.",
            "      It overwrites these keys.",
            "get   reads the same keys. It stores them all first, unless you give --no-load.",
            "load  stores each key once, and measures nothing else.",
            "",
            "Each client sends its next request when the last one is answered. With --pipeline,",
            "the clients share streams that carry many requests at once. With --keyspaces, the",
            "same clients and keys are spread evenly over these keyspaces.",
            "",
            "In a quorum keyspace with siblings, each put reads its key first, and replaces",
            "what it finds. Quorum keyspaces share no streams.",
            "",
            "Examples:",
            "  kvctl bench put",
            "  kvctl bench put --clients 1 --seconds 5",
            "  kvctl bench get --keys 1000 --consistency eventual",
            "  kvctl bench put --pipeline --clients 1000",
            "  kvctl bench load --pipeline --keys 10000000 --value-size 100",
            "  kvctl bench get --clients 256 --seconds 30 --warmup 15 -o json"
        })
public final class BenchCommand extends Subcommand {

    private static final int KEYS_MAX = 10_000_000;
    private static final int CLIENTS_MAX = 100_000;
    private static final int SECONDS_MAX = 24 * 3600;
    private static final int LOAD_CLIENTS = 256;

    /**
     * With {@code --pipeline}: how many simulated clients put the initial keys. The number is high
     * so that enough puts are in flight to be sent in batches.
     */
    private static final int LOAD_CLIENTS_PIPELINED = 4_096;

    enum Verb {
        put,
        get,
        load
    }

    @Parameters(index = "0", paramLabel = "put|get|load", description = "What to measure.")
    private Verb verb;

    @Option(
            names = "--clients",
            paramLabel = "N",
            description =
                    "How many clients send requests at the same time. Default: ${DEFAULT-VALUE}")
    private int clients = 64;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            description = "The size of each value. Default: ${DEFAULT-VALUE}")
    private int valueSize = 256;

    @Option(
            names = "--keys",
            paramLabel = "K",
            description = "How many keys to use. Default: ${DEFAULT-VALUE}")
    private int keys = 100_000;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "How long to measure. Default: ${DEFAULT-VALUE}")
    private int seconds = 10;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            description = "How long to run before measuring. Default: ${DEFAULT-VALUE}")
    private int warmup = 5;

    @Option(
            names = "--no-load",
            description = "With get: do not store the keys first, because they exist already.")
    private boolean noLoad;

    @Option(names = "--pipeline", description = "Send many requests at once on a stream.")
    private boolean pipeline;

    @Mixin private KeyspacesOption keyspaces;

    @Mixin private ReadQuorumOptions readQuorum;

    @Mixin private WriteQuorumOptions writeQuorum;

    @Override
    protected QuorumOptions quorum() {
        return readQuorum.over(writeQuorum.options());
    }

    @Override
    protected Transport transport() {
        return Transport.EPOLL;
    }

    @Override
    protected Batching batching() {
        return pipeline ? Batching.ALWAYS : Batching.NEVER;
    }

    @Override
    public Set<SharedOption> uses() {
        return verb == Verb.put
                ? SharedOption.ofRequests(SharedOption.KEYSPACE)
                : EnumSet.allOf(SharedOption.class);
    }

    @Override
    protected int run(KvClient client) throws IOException {
        if (verb != Verb.get) rejectOptions("on 'bench " + verb + "'", "--no-load");
        if (verb == Verb.load)
            rejectOptions("on 'bench load'", "--clients", "--seconds", "--warmup");
        checkRange("--clients", clients, 1, CLIENTS_MAX);
        checkRange("--value-size", valueSize, 0, Limits.VALUE_BYTES_MAX);
        checkRange("--keys", keys, 1, KEYS_MAX);
        checkRange("--seconds", seconds, 1, SECONDS_MAX);
        checkRange("--warmup", warmup, 0, SECONDS_MAX);
        List<String> names = keyspaces.of(this);
        List<KvClient> each = names.stream().map(client::keyspace).toList();
        var target = new KvTarget(each, valueSize);
        for (int i = 0; i < names.size(); i++) {
            if (keepsSiblings(each.get(i), names.get(i))) target.readBeforePuts(i);
        }
        try {
            return switch (verb) {
                case put -> measure(target.puts());
                case get -> {
                    int code = noLoad ? ExitCode.DONE : load(target);
                    yield code == ExitCode.DONE ? measure(target.gets()) : code;
                }
                case load -> load(target);
            };
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return Interruption.EXIT_CODE;
        }
    }

    /**
     * Whether the keyspace keeps all the values of concurrent writes to a key (siblings). Also
     * serves as an early check of the keyspace: this method reads a key, and throws if the keyspace
     * does not answer.
     */
    private static boolean keepsSiblings(KvClient there, String name) {
        if (there.siblings(bytes(KvTarget.key(0))).header().quorum().isEmpty()) return false;
        Optional<Ring> ring = there.keyspaces().describe(name).keyspace().ring();
        return ring.filter(settings -> settings.conflict() == QuorumSettings.Conflict.SIBLINGS)
                .isPresent();
    }

    /** Puts every key once, and returns the exit code. Reports failures on standard error. */
    private int load(KvTarget target) throws IOException, InterruptedException {
        int loaders = pipeline ? LOAD_CLIENTS_PIPELINED : LOAD_CLIENTS;
        var loading = new ClosedLoop(target.puts(), Math.min(loaders, keys), keys);
        BenchReport report;
        try (var _ = ProgressLine.show(streams(), "loading", loading::soFar)) {
            report = loading.once();
        }
        if (report.errorCount() == 0) {
            if (verb == Verb.load) print(report);
            return ExitCode.DONE;
        }
        String failed = "some keys could not be stored, so nothing was measured: ";
        printNote(failed + report.errors() + ". See 'kvctl status'.");
        return KvTarget.mayHaveStored(report) ? ExitCode.OUTCOME_UNKNOWN : ExitCode.UNREACHABLE;
    }

    private int measure(Target target) throws IOException, InterruptedException {
        var loop = new ClosedLoop(target, clients, keys);
        interruption().onInterrupt(loop::stop);
        BenchReport report;
        try (var _ = ProgressLine.show(streams(), verb.name(), loop::soFar)) {
            report = loop.run(TimeUnit.SECONDS.toNanos(warmup), TimeUnit.SECONDS.toNanos(seconds));
        }
        print(report);
        if (interruption().isInterrupted()) return Interruption.EXIT_CODE;
        return report.latencies().getTotalCount() == 0 ? ExitCode.UNREACHABLE : ExitCode.DONE;
    }

    private void print(BenchReport report) throws IOException {
        if (wantsJson()) {
            printJson(json -> fields(json, report));
            return;
        }
        double taken = report.nanos() / 1e9;
        String rate = String.format(Locale.ROOT, "%s: %,.0f a second", verb, report.throughput());
        String load = clients + " clients, " + valueSize + "-byte values";
        streams()
                .line(
                        String.format(
                                Locale.ROOT, "%s, %s, %,d keys, %.1f s", rate, load, keys, taken));
        var times = new StringJoiner("  ", "milliseconds: ", "");
        report.forEachLatency(
                (name, millis) -> times.add(String.format(Locale.ROOT, "%s %.2f", name, millis)));
        streams().line(times.toString());
        String byKind = report.errors().isEmpty() ? "" : " " + report.errors();
        streams().line("errors: " + report.errorCount() + byKind);
    }

    private void fields(Json json, BenchReport report) {
        json.field("bench", verb.name())
                .field("clients", clients)
                .field("value_size", valueSize)
                .field("keys", keys)
                .field("consistency", globals().level().name())
                .field("pipeline", pipeline)
                .field("seconds", report.nanos() / 1e9, 3)
                .field("operations", report.latencies().getTotalCount())
                .field("per_second", report.throughput(), 1)
                .object("milliseconds");
        report.forEachLatency((name, millis) -> json.field(name, millis, 3));
        json.end().object("errors");
        report.errors().forEach(json::field);
        json.end();
    }
}
