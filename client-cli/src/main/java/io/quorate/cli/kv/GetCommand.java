package io.quorate.cli.kv;

import io.quorate.cli.base.SharedOption;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.HeaderFormatter;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;
import io.quorate.client.Bytes;
import io.quorate.client.ConflictException;
import io.quorate.client.Consistency;
import io.quorate.client.GetResult;
import io.quorate.client.Header;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.client.Siblings;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;

@Command(
        name = "get",
        description = "Prints the value of a key, byte for byte, and then a newline.",
        footer = {
            "",
            "If a key does not exist, the exit code is 1. Several keys are read at one revision.",
            "Each is printed on a line with a tab and its value, as 'kvctl range' does.",
            "Each partition of a partitioned keyspace has a revision of its own.",
            "",
            "In a quorum keyspace a key may have several values. Each is then printed on such a",
            "line, and the exit code is 10. Several keys are read one after the other there.",
            "",
            "Examples:",
            "  kvctl get greeting",
            "  kvctl get host port                         two keys at one revision",
            "  kvctl get --raw picture > picture.png       no newline after the value",
            "  kvctl get -o json greeting                  with revisions, and who answered",
            "  kvctl get --consistency eventual greeting   what any one member has, at once",
            "  kvctl get --revision 17 greeting            the value as it was at revision 17",
            "  kvctl get --max-staleness 2s greeting       as it was at most 2 seconds ago",
            "  kvctl get --session mine greeting           at least what this session has seen",
            "  kvctl get --explain greeting                also say how fresh the answer is"
        })
public final class GetCommand extends ReadCommand {

    @Parameters(arity = "1..*", paramLabel = "KEY", description = "The key, or several.")
    private List<String> keys;

    @Option(names = "--raw", description = "Print no newline after the value.")
    private boolean raw;

    @Option(
            names = "--explain",
            description =
                    "Say on standard error which member answered, and how fresh the answer is.")
    private boolean explain;

    @Override
    public Set<SharedOption> uses() {
        return EnumSet.allOf(SharedOption.class);
    }

    @Override
    protected int run(Kv store) throws IOException {
        if (isSeveral()) rejectOptions("with several keys", "--raw");
        int code = ExitCode.DONE;
        Map<Integer, Header> firstReads = new HashMap<>();
        List<Bytes> all = keys.stream().map(Subcommand::bytes).toList();
        if (isGiven("--revision") && all.stream().map(this::partitionOf).distinct().count() > 1)
            throw usageError("each partition has revisions of its own: read one at a time");
        for (Bytes key : all) {
            try {
                Optional<Header> first = Optional.ofNullable(firstReads.get(partitionOf(key)));
                GetResult result = first.isPresent() ? asOf(first.get(), key) : store.get(key);
                if (first.isEmpty()) explain(result.header());
                if (result.header().quorum().isEmpty())
                    firstReads.putIfAbsent(partitionOf(key), result.header());
                if (!printResult(key, result)) code = Math.max(code, ExitCode.NOT_FOUND_OR_REFUSED);
            } catch (ConflictException conflict) {
                printSiblings(key, conflict.siblings());
                if (!isSet(conflict.siblings())) code = ExitCode.CONFLICT;
            }
        }
        return code;
    }

    private void explain(Header header) {
        if (explain) streams().error(HeaderFormatter.describe(header));
    }

    private void printSiblings(Bytes key, Siblings found) throws IOException {
        explain(found.header());
        if (wantsJson()) {
            printJson(json ->
                    json.field("found", true)
                            .field("key", key)
                            .values("siblings", found.values())
                            .header(found.header()));
            return;
        }
        for (Bytes value : found.values()) streams().line(Text.pair(key, value));
        if (isSet(found)) return;
        streams().flush();
        String what =
                "the key '" + Text.escaped(key) + "' has " + found.values().size() + " values";
        printNote(what + ". Merge them with '" + resolveCommand(key, found) + "'.");
    }

    /**
     * Whether the key's values are the elements of a set, rather than conflicting values
     * (siblings). The response header tells them apart: it lists the id of the write that created
     * each sibling, but lists no write ids for a set.
     */
    private static boolean isSet(Siblings found) {
        return found.header().quorum().filter(receipt -> receipt.writes().isEmpty()).isPresent();
    }

    /**
     * The {@code kvctl resolve} command line that is suggested to the user when a key has
     * conflicting values. It would replace them with one value, shown as the placeholder VALUE. It
     * targets the same cluster and keyspace as this {@code get}.
     */
    private String resolveCommand(Bytes key, Siblings found) {
        var words = new StringJoiner(" ").add("kvctl resolve --seen " + found.context());
        if (isGiven("--context"))
            words.add("--context " + Text.word(bytes(globals().context().orElseThrow())));
        if (isGiven("--endpoints"))
            words.add("--endpoints " + Text.word(bytes(String.join(",", globals().endpoints()))));
        words.add("--keyspace " + Text.word(bytes(globals().keyspace())));
        if (Text.escaped(key).startsWith("-")) words.add("--");
        return words.add(Text.word(key)).add("VALUE").toString();
    }

    /**
     * The key's partition, or 0 if the keyspace is not partitioned. A {@code get} of several keys
     * reads all keys of one partition at the same revision. A {@code get} of a single key needs no
     * such grouping, so this method then returns 0 without a lookup.
     */
    private int partitionOf(Bytes key) {
        return isSeveral() ? partitions().map(partitioning -> partitioning.of(key)).orElse(0) : 0;
    }

    private boolean isSeveral() {
        return keys.size() > 1;
    }

    /**
     * Reads a key at the revision of an earlier read. If that revision is 0, nothing had been
     * written yet, so this returns "not found" without asking the cluster.
     */
    private GetResult asOf(Header earlier, Bytes key) {
        if (earlier.revision() == 0) return new GetResult(earlier, Optional.empty());
        var then = client().options().withConsistency(Consistency.atRevision(earlier.revision()));
        return client().with(then).get(key);
    }

    /** Prints the result of a get, and returns whether the key exists. */
    private boolean printResult(Bytes key, GetResult result) throws IOException {
        if (wantsJson()) printJson(json -> fields(json, key, result));
        else if (result.kv().isPresent()) print(result.kv().get());
        else printNotFound(key, result.header());
        return result.kv().isPresent();
    }

    private void print(KeyValue kv) throws IOException {
        if (isSeveral()) {
            streams().line(Text.pair(kv.key(), kv.value()));
            return;
        }
        streams().write(kv.value().toArray());
        if (!raw) streams().write(new byte[] {'\n'});
    }

    private void fields(Json json, Bytes key, GetResult result) {
        json.field("found", result.kv().isPresent());
        result.kv().ifPresent(json::fields);
        if (result.kv().isEmpty() && isSeveral()) json.field("key", key);
        json.header(result.header());
    }

    private void printNotFound(Bytes key, Header header) {
        String when = header.quorum().isPresent() ? "" : " at revision " + header.revision();
        printNote("not found: there is no key '" + Text.escaped(key) + "'" + when + ".");
    }
}
