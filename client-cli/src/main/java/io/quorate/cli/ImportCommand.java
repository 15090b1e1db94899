package io.quorate.cli;

import io.quorate.cli.move.Admission;
import io.quorate.cli.move.Fate;
import io.quorate.cli.move.Import;
import io.quorate.cli.move.Source;
import io.quorate.cli.move.Stopped;
import io.quorate.cli.move.Tally;
import io.quorate.client.Bytes;
import io.quorate.client.KeyspaceResult;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.core.Outcome;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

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
            "  etcdctl get --prefix '' -w json | kvctl import",
            "  consul kv export | kvctl import",
            "  redis-cli --json hgetall settings | kvctl import --format redis"
        })
final class ImportCommand extends MoveCommand {

    /** A refused key may have megabytes. */
    private static final int KEY_BYTES_SHOWN = 256;

    @Mixin private ImportOptions from;

    @Option(names = "--dry-run", description = "Read and judge all keys, but store none.")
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
            converter = Durations.class,
            description =
                    "The time to live of keys whose own is unknown or more than 30 days: 1s to"
                            + " 720h. Default: refuse such keys")
    private Optional<Duration> fallbackTtl;

    @Override
    public Set<SharedOption> uses() {
        return SharedOption.ofRequests(SharedOption.KEYSPACE);
    }

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        from.check(this, streams);
        if (isDry) refuse("with --dry-run", "--checkpoint");
        Duration ttl = fallbackTtl.orElse(Admission.TTL_MIN);
        if (ttl.compareTo(Admission.TTL_MIN) < 0 || ttl.compareTo(Admission.TTL_MAX) > 0) {
            throw usage("--fallback-ttl is from 1s to 720h");
        }
        KeyspaceResult target = client.keyspaces().describe(keyspace());
        var work =
                new Import(
                        new Admission(target.keyspace(), fallbackTtl),
                        prefix(),
                        (key, why) -> remark(streams, refusal(key, why)),
                        this::wasInterrupted);
        List<String> warnings;
        try (Source source = from.open(streams, globals().timeout());
                var _ = Progress.show(streams, "import", work::progress)) {
            long cluster = target.header().clusterId();
            warnings =
                    isDry
                            ? work.rehearse(source, client)
                            : work.run(source, client, cluster, checkpoint);
        } catch (KvException | Stopped | IOException failure) {
            return stopped(streams, failure, isDry ? 0 : work.tally().count(Fate.STORED));
        }
        if (wantsJson()) streams.line(json(work, warnings));
        else tell(streams, work, warnings);
        return work.tally().refusals().isEmpty() ? ExitCode.DONE : ExitCode.NOT_FOUND_OR_REFUSED;
    }

    private int stopped(Streams streams, Exception failure, long stored) {
        boolean isUnknown = failure instanceof OutcomeUnknownException;
        if (stored == 0 && !isUnknown)
            return failed(streams, failure, Outcome.NOT_DONE, "nothing was changed");
        String state = "kvctl has stored " + (isUnknown ? "at least " : "") + keys(stored);
        boolean isFinal =
                failure instanceof Stopped why
                        && why.why() != Stopped.Why.CANCELLED
                        && why.why() != Stopped.Why.ETCD_UNREACHABLE;
        String next =
                checkpoint.isPresent()
                        ? ". Run the command again for the rest"
                        : ". Without --checkpoint, the next run begins with the first key";
        return failed(streams, failure, Outcome.UNKNOWN, isFinal ? state : state + next);
    }

    private String refusal(Bytes key, Fate why) {
        if (wantsJson()) {
            return new Json()
                    .object()
                    .field("refused", why.name())
                    .field("key", key)
                    .end()
                    .toString();
        }
        String shown =
                key.size() <= KEY_BYTES_SHOWN
                        ? Text.escaped(key)
                        : Text.escaped(Bytes.wrap(Arrays.copyOf(key.toArray(), KEY_BYTES_SHOWN)))
                                + "...";
        return "kvctl import: refused '" + shown + "': " + why.words() + ".";
    }

    private void tell(Streams streams, Import work, List<String> warnings) throws IOException {
        Tally tally = work.tally();
        warnings.forEach(warning -> remark(streams, "kvctl import: " + warning + "."));
        String amount = keys(tally.count(Fate.STORED)) + " of " + tally.bytes() + " bytes";
        streams.line(
                isDry
                        ? "would import " + amount
                        : "imported " + amount + " " + pace(work.progress()));
        for (Fate fate : Fate.values()) {
            if (fate == Fate.STORED || tally.count(fate) == 0) continue;
            String verb = fate.isRefusal() ? "refused " : "left out ";
            streams.line(verb + keys(tally.count(fate)) + ": " + fate.words());
        }
    }

    private String json(Import work, List<String> warnings) {
        Tally tally = work.tally();
        var json = new Json().object().field("dry_run", isDry);
        json.field("keys", tally.count(Fate.STORED)).field("bytes", tally.bytes());
        json.field("expired", tally.count(Fate.EXPIRED)).object("refused");
        tally.refusals().forEach(fate -> json.field(fate.name(), tally.count(fate)));
        json.end().list("warnings");
        warnings.forEach(json::value);
        return pace(json.endList(), work.progress()).end().toString();
    }
}
