package io.quorate.cli.kv;

import io.quorate.cli.base.LeaseIdConverter;
import io.quorate.cli.base.RingWrites;
import io.quorate.cli.base.WriteBatcher;
import io.quorate.cli.base.WriteQuorumOptions;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.output.HeaderFormatter;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.ProgressLine;
import io.quorate.cli.output.Streams;
import io.quorate.cli.output.Text;
import io.quorate.client.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.Groups;
import io.quorate.client.Header;
import io.quorate.client.KeyContext;
import io.quorate.client.KeyValue;
import io.quorate.client.Keys;
import io.quorate.client.Kv;
import io.quorate.client.KvException;
import io.quorate.client.Limits;
import io.quorate.client.PutResult;
import io.quorate.client.QuorumOptions;
import io.quorate.client.QuorumSettings;
import io.quorate.client.Ring;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

@Command(
        name = "put",
        customSynopsis = {
            "kvctl put [OPTIONS] KEY VALUE",
            "       kvctl put [OPTIONS] --file FILE"
        },
        description = "Stores a value under a key.",
        footer = {
            "",
            "A key has 1 to 8192 bytes, and a value 0 to 1572864, or 1258291 with five",
            "copies. Both can have any bytes. After exit code 0, the value is on the disks",
            "of a write quorum: by default a majority.",
            "",
            "If --if-absent or --if-revision does not hold, nothing is stored, and the exit code",
            "is 6.",
            "",
            "Each line of a file has a key, a tab and a value, as 'kvctl range' prints them. \\n,",
            "\\r, \\t, \\\\ and \\xNN are escapes. kvctl checks all lines, and then stores them in",
            "their order, up to 128 in one change. If that ends early, the exit code is 4.",
            "",
            "In a quorum keyspace, the value is on the disks of W replicas. Unless the last writer",
            "wins there, it stands beside the key's other values: 'kvctl resolve' replaces them.",
            "But --file replaces them, in any order of the keys. Lines that follow each other with",
            "one key become its siblings, or the elements of its set. It sets counters only while",
            "all their replicas are up.",
            "",
            "Examples:",
            "  kvctl put greeting hello",
            "  kvctl put picture - < picture.png    read the value from standard input",
            "  kvctl put --lease 17 owner me        delete the key when lease 17 ends",
            "  kvctl put --ttl 30s cached page      delete the key after 30 seconds",
            "  kvctl put --if-absent owner me       only if the key does not exist",
            "  kvctl put --file pairs.tsv           store many keys",
            "  kvctl put -- -key -value             arguments that begin with '-'"
        })
public final class PutCommand extends WriteCommand {

    @Parameters(index = "0", arity = "0..1", paramLabel = "KEY", description = "The key.")
    private Optional<String> key;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "VALUE",
            description = "The value. '-' reads it from standard input.")
    private Optional<String> value;

    @Option(
            names = "--lease",
            paramLabel = "ID",
            converter = LeaseIdConverter.class,
            description = "Attach the key to this lease: the key is deleted when the lease ends.")
    private long lease;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "Delete the key after this time, unless it is put again: 1s to 720h.")
    private Optional<Duration> ttl;

    @Option(names = "--if-absent", description = "Store only if the key does not exist.")
    private boolean ifAbsent;

    @Option(
            names = "--if-revision",
            paramLabel = "R",
            description = "Store only if revision R wrote the key last: its mod_revision.")
    private Optional<Long> ifRevision;

    @Option(names = "--prev", description = "Also print the value that the put replaced, if any.")
    private boolean wantsPrevious;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Store the pairs of this file, at most 64 MiB. '-' means standard input.")
    private Optional<Path> file;

    @Mixin private WriteQuorumOptions writeQuorum;

    @Mixin private SeenOption seen;

    @Override
    protected QuorumOptions quorum() {
        return writeQuorum.options();
    }

    @Override
    protected int run(Kv store) throws IOException {
        if (ttl.isPresent() && lease != 0) throw usageError("give either --lease or --ttl");
        if (ttl.filter(Duration::isZero).isPresent() && isTransaction()) {
            throw usageError("--ttl must be 1s to 720h");
        }
        if (file.isPresent()) rejectOptions("with --file", "--seen");
        if (isTransaction() || lease != 0) {
            rejectOptions("on a put that needs a consensus keyspace", "--seen");
        }
        if (file.isPresent()) return putAll(store, pairs(file.get()));
        if (key.isEmpty()) throw usageError("Missing required parameters: 'KEY', 'VALUE'");
        if (value.isEmpty()) throw usageError("Missing required parameter: 'VALUE'");
        Txn.Put put = put(bytes(key.get()), value(value.get(), streams()));
        if (isTransaction()) return putIf(store, put);
        return reportStored(putPlain(store, put.key(), put.value()).header(), Optional.empty());
    }

    private PutResult putPlain(Kv store, Bytes name, Bytes content) {
        if (seen.context().isPresent()) {
            KeyContext replaced = seen.context().get();
            return ttl.isPresent()
                    ? store.put(name, content, replaced, ttl.get())
                    : store.put(name, content, replaced);
        }
        return ttl.isPresent()
                ? store.put(name, content, ttl.get())
                : store.put(name, content, lease);
    }

    private boolean isTransaction() {
        return ifAbsent || ifRevision.isPresent() || wantsPrevious || file.isPresent();
    }

    private Txn.Put put(Bytes name, Bytes content) {
        var previous = wantsPrevious ? Txn.Previous.WANTED : Txn.Previous.LEFT_OUT;
        return new Txn.Put(name, content, lease, ttl.orElse(Duration.ZERO), previous);
    }

    private int putIf(Kv store, Txn.Put put) throws IOException {
        if (ifAbsent) rejectOptions("with --if-absent", "--if-revision");
        if (ifRevision.orElse(0L) < 0) throw usageError("--if-revision must be 0 or more");
        Txn condition =
                ifAbsent || ifRevision.isPresent()
                        ? Txn.when(Compare.unchangedSince(put.key(), ifRevision.orElse(0L)))
                        : Txn.when();
        Txn txn = condition.then(put).otherwise(Txn.read(Keys.of(put.key())));
        Optional<TxnResult> decided = runTxn(store, txn);
        if (decided.isEmpty()) return ExitCode.OUTCOME_UNKNOWN;
        TxnResult result = decided.get();
        if (result.results().getFirst() instanceof TxnResult.Put done) {
            return reportStored(result.header(), done.previous());
        }
        List<KeyValue> found = ((TxnResult.Read) result.results().getFirst()).kvs();
        String state = "does not exist";
        if (!found.isEmpty())
            state = "exists, and revision " + found.getFirst().modRevision() + " wrote it last";
        String why = "the key '" + Text.escaped(put.key()) + "' " + state;
        printError("COMPARE_FAILED", why + "; nothing was stored");
        return ExitCode.COMPARE_FAILED;
    }

    private int reportStored(Header header, Optional<KeyValue> previous) throws IOException {
        print(
                "stored" + HeaderFormatter.ofWrite(header),
                json -> {
                    json.header(header);
                    previous.ifPresent(kv -> json.object("previous").fields(kv).end());
                });
        if (previous.isPresent() && !wantsJson()) {
            streams().write(previous.get().value().toArray());
            streams().line("");
        }
        return ExitCode.DONE;
    }

    private PairFile pairs(Path path) throws IOException {
        if (key.isPresent()) throw usageError("give either KEY VALUE or --file");
        rejectOptions("with --file", "--if-absent", "--if-revision", "--prev");
        try {
            if (path.toString().equals("-")) return PairFile.read("standard input", streams().in());
            FileErrors.checkIsNoDirectory(path);
            try (InputStream in = Files.newInputStream(path)) {
                return PairFile.read(path.toString(), in);
            }
        } catch (NoSuchFileException gone) {
            throw usageError("there is no file " + path);
        } catch (IllegalArgumentException wrong) {
            throw usageError(wrong.getMessage() + "; nothing was stored");
        } catch (IOException unreadable) {
            throw new IOException(
                    FileErrors.message(unreadable) + "; nothing was stored", unreadable);
        }
    }

    private int putAll(Kv store, PairFile pairs) throws IOException {
        for (String warning : pairs.warnings()) {
            String text = "kvctl put: " + warning + ". For a spreadsheet, use 'kvctl import'.";
            streams().error(wantsJson() ? Json.of(json -> json.field("warning", warning)) : text);
        }
        var writes = new WriteBatcher(store, this::partitions);
        Optional<Header> last;
        try (var _ = ProgressLine.show(streams(), "put", writes::count)) {
            pairs.forEach((name, content) -> writes.put(put(name, content)));
            last = writes.flush();
        } catch (KvException ended) {
            if (writes.isPartlyDone())
                return reportPartial("some of the pairs may be stored", ended);
            if (writes.count() == 0 && lease == 0) return putInRing(store, ringAfter(ended), pairs);
            if (writes.count() == 0) throw ended;
            return reportPartial("the first " + writes.count() + " pairs are stored", ended);
        }
        long count = writes.count();
        String revision =
                last.filter(header -> header.group() == Groups.FIRST || partitions().isEmpty())
                        .map(header -> ", revision " + header.revision())
                        .orElse("");
        return print(
                "stored " + count + " keys" + revision,
                json -> {
                    json.field("count", count);
                    last.ifPresent(json::header);
                });
    }

    private int putInRing(Kv store, Ring ring, PairFile pairs) throws IOException {
        if (ring.conflict() == QuorumSettings.Conflict.COUNTER) {
            rejectOptions("on counters", "--ttl");
            pairs.forEach(this::checkIsNumber);
        }
        var writes = new RingWrites(store, client(), ring);
        var batches = new RingPairs(writes, ttl.orElse(Duration.ZERO));
        try (var _ = ProgressLine.show(streams(), "put", writes::count)) {
            pairs.forEach(batches::add);
            batches.flush();
        } catch (KvException ended) {
            if (!writes.mayHaveWritten()) throw ended;
            return reportPartial("at least " + writes.count() + " keys are stored", ended);
        }
        return print(
                "stored " + writes.count() + " keys", json -> json.field("count", writes.count()));
    }

    private void checkIsNumber(Bytes name, Bytes content) {
        if (RingWrites.number(content).isPresent()) return;
        String what = "the value of '" + Text.escaped(name) + "'";
        throw usageError(what + " is not a whole number of 64 bits; nothing was stored");
    }

    /** The bytes of a value argument, or of standard input if the argument is '-'. */
    static Bytes value(String given, Streams streams) throws IOException {
        if (!given.equals("-")) return bytes(given);
        try {
            return Bytes.wrap(streams.in().readNBytes(Limits.VALUE_BYTES_MAX + 1));
        } catch (IOException unreadable) {
            String why = "standard input could not be read: " + unreadable.getMessage();
            throw new IOException(why + "; nothing was stored.", unreadable);
        }
    }
}
