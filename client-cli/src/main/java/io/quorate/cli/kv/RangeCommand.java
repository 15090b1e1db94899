package io.quorate.cli.kv;

import io.quorate.cli.base.SharedOption;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;
import io.quorate.client.Bytes;
import io.quorate.client.CountResult;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.client.RangePage;
import io.quorate.client.RangeQuery;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

@Command(
        name = "range",
        customSynopsis = {
            "kvctl range [OPTIONS] --prefix PREFIX",
            "       kvctl range [OPTIONS] START [END]"
        },
        description = {
            "Prints the keys of a range with their values.",
            "All are read at one revision. They come in the order of their bytes,"
                    + " unless you give --sort-by or --order."
        },
        footer = {
            "",
            "Each line has a key, a tab and the value. Control characters, backslashes and bytes",
            "that are not UTF-8 are printed as \\xNN. With '-o json', each line is an object that",
            "has all bytes in base64. If there is no key in the range, the exit code is 0.",
            "",
            "A quorum keyspace has no revisions, and a key has a line for each of its values.",
            "",
            "Examples:",
            "  kvctl range --prefix user/           all keys that begin with user/",
            "  kvctl range a m                      from a up to m, without m",
            "  kvctl range a                        from a to the last key",
            "  kvctl range --prefix '' --limit 10   the first ten keys of all",
            "  kvctl range --keys-only --prefix user/",
            "  kvctl range --prefix user/ --sort-by mod --order desc --limit 10   changed last",
            "  kvctl range --prefix user/ --min-mod-revision 1000   changed since then",
            "  kvctl range --count --prefix user/   how many keys begin with user/"
        })
public final class RangeCommand extends ReadCommand {

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "All keys that begin with PREFIX. '' means all keys.")
    private Optional<String> prefix;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "START",
            description = "The first key. '' begins with the first key of all.")
    private Optional<String> start;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "END",
            description = "The end of the range, which is not part of it. Default: no end")
    private Optional<String> end;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Print at most N keys. Default: 0, which means no limit")
    private long limit;

    @Option(names = "--keys-only", description = "Print keys without values.")
    private boolean keysOnly;

    @Option(names = "--count", description = "Print only how many keys there are.")
    private boolean countOnly;

    @Mixin private RangeOptions options;

    @Override
    public Set<SharedOption> uses() {
        return EnumSet.allOf(SharedOption.class);
    }

    @Override
    protected int run(Kv store) throws IOException {
        if (keysOnly && countOnly) throw usageError("give either --keys-only or --count");
        RangeQuery query = orUsageError(this::query);
        if (countOnly) {
            CountResult result = store.count(query);
            long count = result.count();
            return print(
                    Long.toString(count),
                    json -> json.field("count", count).header(result.header()));
        }
        boolean more = false;
        long printed = 0;
        try (var pages = store.pages(query)) {
            while (pages.hasNext()) {
                RangePage page = pages.next();
                for (KeyValue kv : page.kvs()) streams().line(line(kv));
                printed += page.kvs().size();
                more |= page.more();
            }
        }
        streams().flush();
        if (more && streams().errIsTerminal()) {
            printNote("there are more keys than the " + printed + " shown.");
        }
        return ExitCode.DONE;
    }

    private RangeQuery query() {
        RangeQuery whole = options.of(named());
        return keysOnly ? whole.keysOnly() : whole;
    }

    private RangeQuery named() {
        if (limit < 0) throw usageError("--limit must be 0 or more, not " + limit);
        if (prefix.isPresent() == start.isPresent()) {
            throw usageError("give either --prefix PREFIX or START [END]");
        }
        if (prefix.isPresent()) {
            return RangeQuery.prefix(bytes(prefix.get())).limitedTo(limit);
        }
        Bytes first = bytes(start.orElseThrow());
        Bytes last = end.map(Subcommand::bytes).orElse(Bytes.EMPTY);
        if (!last.isEmpty() && first.compareTo(last) > 0) {
            throw usageError("START comes after END, so the range is empty");
        }
        return RangeQuery.between(first, last).limitedTo(limit);
    }

    private String line(KeyValue kv) {
        if (!wantsJson())
            return keysOnly ? Text.escaped(kv.key()) : Text.pair(kv.key(), kv.value());
        return Json.of(keysOnly ? json -> json.field("key", kv.key()) : json -> json.fields(kv));
    }
}
