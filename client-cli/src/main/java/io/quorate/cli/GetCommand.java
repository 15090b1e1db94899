package io.quorate.cli;

import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.GetResult;
import io.quorate.client.Header;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

@Command(
        name = "get",
        description = "Prints the value of a key, byte for byte, and then a newline.",
        footer = {
            "",
            "If a key does not exist, the exit code is 1. Several keys are read at one revision.",
            "Each is printed on a line with a tab and its value, as 'kvctl range' does.",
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
final class GetCommand extends KvCommand {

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
    int run(Kv store, Streams streams) throws IOException {
        if (isSeveral()) refuse("with several keys", "--raw");
        List<Bytes> wanted = keys.stream().map(Subcommand::bytes).toList();
        GetResult first = store.get(wanted.getFirst());
        if (explain) streams.err().println(Receipt.words(first.header()));
        boolean hasAll = show(wanted.getFirst(), first, streams);
        for (Bytes key : wanted.subList(1, wanted.size())) {
            hasAll &= show(key, asOf(first.header(), key), streams);
        }
        return hasAll ? ExitCode.DONE : ExitCode.NOT_FOUND_OR_REFUSED;
    }

    private boolean isSeveral() {
        return keys.size() > 1;
    }

    /** Reads a key in the state that an earlier read has shown. Revision 0 has no keys. */
    private GetResult asOf(Header earlier, Bytes key) {
        if (earlier.revision() == 0) return new GetResult(earlier, Optional.empty());
        var then = client().options().withConsistency(Consistency.atRevision(earlier.revision()));
        return client().with(then).get(key);
    }

    /** Returns whether the key exists. */
    private boolean show(Bytes key, GetResult result, Streams streams) throws IOException {
        if (wantsJson()) streams.line(json(key, result));
        else if (result.kv().isPresent()) print(result.kv().get(), streams);
        else streams.err().println(notFound("get", key, result));
        return result.kv().isPresent();
    }

    private void print(KeyValue kv, Streams streams) throws IOException {
        if (isSeveral()) {
            streams.line(Text.escaped(kv.key()) + "\t" + Text.escaped(kv.value()));
            return;
        }
        streams.write(kv.value().toArray());
        if (!raw) streams.write(new byte[] {'\n'});
    }

    private String json(Bytes key, GetResult result) {
        var json = new Json().object().field("found", result.kv().isPresent());
        result.kv().ifPresent(json::fields);
        if (result.kv().isEmpty() && isSeveral()) json.field("key", key);
        return json.header(result.header()).end().toString();
    }

    private static String notFound(String verb, Bytes key, GetResult result) {
        return "kvctl "
                + verb
                + ": not found: there is no key '"
                + Text.escaped(key)
                + "' at revision "
                + result.header().revision()
                + ".";
    }
}
