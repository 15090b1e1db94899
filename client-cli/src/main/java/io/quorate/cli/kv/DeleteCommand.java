package io.quorate.cli.kv;

import io.quorate.cli.base.RingWrites;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.base.WriteBatcher;
import io.quorate.cli.base.WriteQuorumOptions;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.HeaderFormatter;
import io.quorate.cli.output.ProgressLine;
import io.quorate.cli.output.Text;
import io.quorate.client.Bytes;
import io.quorate.client.DeleteResult;
import io.quorate.client.Header;
import io.quorate.client.KeyValue;
import io.quorate.client.Keys;
import io.quorate.client.Kv;
import io.quorate.client.KvException;
import io.quorate.client.Partitioning;
import io.quorate.client.QuorumOptions;
import io.quorate.client.RangePage;
import io.quorate.client.RangePages;
import io.quorate.client.RangeQuery;
import io.quorate.client.Ring;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.core.Reason;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;

@Command(
        name = "delete",
        customSynopsis = {
            "kvctl delete [OPTIONS] KEY...",
            "       kvctl delete [OPTIONS] --prefix PREFIX",
            "       kvctl delete [OPTIONS] --range START END"
        },
        description = "Deletes a key, several keys, or all keys of a range.",
        footer = {
            "",
            "If none of the keys exists, the exit code is 1. One change deletes at most 128 named",
            "keys with 16 MiB of values, or 10,000 keys of a range with 2 MiB. More are deleted in",
            "parts, each as one change. If that ends early, kvctl says how many keys are deleted,",
            "and the exit code is 4. In a quorum keyspace each key is a change of its own.",
            "",
            "Examples:",
            "  kvctl delete greeting",
            "  kvctl delete host port          these two keys",
            "  kvctl delete --prefix user/     all keys that begin with user/",
            "  kvctl delete --range a m        all keys from a up to m, without m",
            "  kvctl delete -- -key            a key that begins with '-'"
        })
public final class DeleteCommand extends WriteCommand {

    /** The most keys in one chunk of a range that is too large for one atomic delete. */
    private static final int CHUNK_KEYS_MAX = 5_000;

    @Mixin private KeyOptions named;

    @Parameters(index = "1..*", paramLabel = "KEY", description = "More keys.")
    private List<String> more = List.of();

    @Option(
            names = "--atomic",
            description = "Refuse what is too large for one change, and delete nothing.")
    private boolean isAtomic;

    @Option(
            names = "--r",
            paramLabel = "R",
            description =
                    "In a quorum keyspace: how many replicas are asked what to delete."
                            + " Default: its own R, or W if that is less")
    private Optional<Integer> r;

    @Mixin private WriteQuorumOptions writeQuorum;

    @Mixin private SeenOption seen;

    @Override
    protected QuorumOptions quorum() {
        return r.map(writeQuorum.options()::withR).orElseGet(writeQuorum::options);
    }

    @Override
    protected int run(Kv store) throws IOException {
        Keys unwanted = named.keys();
        if (seen.context().isPresent()) {
            rejectOptions("with --seen", "--r");
            if (!(unwanted instanceof Keys.One(Bytes key)) || !more.isEmpty()) {
                throw usageError("--seen takes one key");
            }
            return report(store.delete(key, seen.context().get()));
        }
        if (unwanted instanceof Keys.One(Bytes first) && !more.isEmpty()) {
            var all = Stream.concat(Stream.of(first), more.stream().map(Subcommand::bytes));
            return deleteAll(store, all.distinct().toList());
        }
        if (!(unwanted instanceof Keys.Range range)) return report(store.delete(unwanted));
        Optional<Partitioning> spanned =
                partitions().filter(partitioning -> !partitioning.areTogether(range));
        if (spanned.isPresent() && isAtomic)
            throw usageError(
                    "--atomic needs keys with one partition key:"
                            + " a delete across partitions is done in one after the other");
        // A range that spans partitions is deleted one partition at a time. The exception is a
        // delete with a fencing token (--fence), which is always sent as one request. The cluster
        // rejects that request, and deletes nothing, if the range spans partitions.
        if (spanned.isPresent() && !isGiven("--fence"))
            return deleteInParts(count -> deletePartitions(store, range, spanned.get(), count));
        try {
            return report(store.delete(range));
        } catch (KvException why) {
            if (isAtomic) throw why;
            if (why.reason() == Reason.TOO_LARGE)
                return deleteInParts(count -> deleteChunks(store, range, count));
            return deleteInRing(store, ringAfter(why), writes -> deleteRange(store, range, writes));
        }
    }

    /**
     * Runs a delete that takes several requests and so is not atomic, and prints the result.
     *
     * @param deletes sends the requests, adds the number of deleted keys to the counter that it is
     *     given, and returns the response header to print
     */
    private int deleteInParts(Function<AtomicLong, Header> deletes) throws IOException {
        var count = new AtomicLong();
        Header last;
        try (var _ = ProgressLine.show(streams(), "delete", count::get)) {
            last = deletes.apply(count);
        } catch (KvException ended) {
            if (count.get() == 0) throw ended;
            return reportPartial(count.get() + " keys are deleted", ended);
        }
        return report(new DeleteResult(last, count.get()));
    }

    /**
     * Deletes a range, one partition at a time. The returned header has no revision, because each
     * partition counts its own revisions.
     */
    private Header deletePartitions(
            Kv store, Keys.Range range, Partitioning partitions, AtomicLong count) {
        List<Header> headers = new ArrayList<>();
        for (int group : partitions.groups())
            headers.add(inPartition(store, group, kv -> deleteAtOnceOrInChunks(kv, range, count)));
        Header last = headers.getLast();
        return new Header(
                last.clusterId(),
                last.node(),
                0,
                last.epoch(),
                0,
                last.level(),
                partitions.firstGroup(),
                Optional.empty());
    }

    private static Header deleteAtOnceOrInChunks(Kv store, Keys.Range range, AtomicLong count) {
        try {
            DeleteResult all = store.delete(range);
            count.addAndGet(all.count());
            return all.header();
        } catch (KvException why) {
            if (why.reason() != Reason.TOO_LARGE) throw why;
            return deleteChunks(store, range, count);
        }
    }

    /** Deletes a range in atomic chunks, and counts its keys. Returns the last chunk's header. */
    private static Header deleteChunks(Kv store, Keys.Range range, AtomicLong count) {
        Bytes start = range.start();
        int keys = CHUNK_KEYS_MAX;
        while (true) {
            var query = RangeQuery.between(start, range.end()).keysOnly().limitedTo(keys + 1L);
            List<KeyValue> found = store.range(query).kvs();
            Bytes end = found.size() > keys ? found.getLast().key() : range.end();
            try {
                DeleteResult chunk = store.delete(Keys.between(start, end));
                count.addAndGet(chunk.count());
                if (end.equals(range.end())) return chunk.header();
                start = end;
            } catch (KvException why) {
                // If the stored values of the chunk's keys exceed the size limit of one delete,
                // retry with fewer keys.
                if (why.reason() != Reason.TOO_LARGE || keys == 1) throw why;
                keys = Math.max(1, keys / 4);
            }
        }
    }

    private int deleteAll(Kv store, List<Bytes> keys) throws IOException {
        if (isAtomic) {
            var deletes = keys.stream().map(Keys::of).<Txn.Operation>map(Txn::delete).toList();
            TxnResult whole = store.txn(new Txn(List.of(), deletes, List.of()));
            return report(new DeleteResult(whole.header(), WriteBatcher.changed(whole)));
        }
        var writes = new WriteBatcher(store, this::partitions);
        try {
            keys.forEach(writes::delete);
            Header last = writes.flush().orElseThrow();
            return report(new DeleteResult(last, writes.count()));
        } catch (KvException ended) {
            if (writes.isPartlyDone())
                return reportPartial("some of the keys may be deleted", ended);
            if (writes.count() > 0)
                return reportPartial(writes.count() + " keys are deleted", ended);
            return deleteInRing(store, ringAfter(ended), inRing -> deleteKeys(store, keys, inRing));
        }
    }

    /**
     * Deletes keys of a quorum keyspace, and prints the result.
     *
     * @param deletes does the deletes, and returns a response header for the JSON output
     */
    private int deleteInRing(Kv store, Ring ring, Function<RingWrites, Header> deletes)
            throws IOException {
        var writes = new RingWrites(store, client(), ring);
        Header read;
        try (var _ = ProgressLine.show(streams(), "delete", writes::count)) {
            read = deletes.apply(writes);
        } catch (KvException ended) {
            if (!writes.mayHaveWritten()) throw ended;
            return reportPartial("at least " + writes.count() + " keys are deleted", ended);
        }
        if (wantsJson() || writes.count() == 0)
            return report(new DeleteResult(read, writes.count()));
        streams().line("deleted " + writes.count() + " keys");
        return ExitCode.DONE;
    }

    private static Header deleteKeys(Kv store, List<Bytes> keys, RingWrites writes) {
        Header read = store.siblings(keys.getFirst()).header();
        writes.delete(keys);
        return read;
    }

    private static Header deleteRange(Kv store, Keys.Range range, RingWrites writes) {
        try (RangePages pages =
                store.pages(RangeQuery.between(range.start(), range.end()).keysOnly())) {
            while (true) {
                RangePage page = pages.next();
                writes.delete(page.kvs().stream().map(KeyValue::key).toList());
                if (!pages.hasNext()) return page.header();
            }
        }
    }

    private int report(DeleteResult result) throws IOException {
        // With --seen, the user deletes values that an earlier read returned, so the key existed.
        // Report it as deleted even if the answering replica found nothing to delete: the values
        // might not have reached that replica yet.
        boolean isDeleted = result.deleted() || seen.context().isPresent();
        long count = result.count();
        Header header = result.header();
        if (wantsJson()) {
            printJson(
                    json -> json.field("deleted", isDeleted).field("count", count).header(header));
        } else if (isDeleted) {
            boolean isOne = named.keys() instanceof Keys.One && more.isEmpty();
            String what = isOne ? "deleted" : "deleted " + count + " keys";
            streams().line(what + HeaderFormatter.ofWrite(header));
        } else {
            printNote("not found: there was no " + describeKeys() + "; nothing was changed.");
        }
        return isDeleted ? ExitCode.DONE : ExitCode.NOT_FOUND_OR_REFUSED;
    }

    private String describeKeys() {
        if (!more.isEmpty()) return "key of these names";
        return switch (named.keys()) {
            case Keys.One one -> "key '" + Text.escaped(one.key()) + "'";
            case Keys.Range _ -> "key in the range";
        };
    }
}
