package io.quorate.cli.kv;

import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.HeaderFormatter;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.client.Bytes;
import io.quorate.client.Header;
import io.quorate.client.Kv;
import io.quorate.client.KvException;
import io.quorate.client.Update;

import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Changes elements of a set, one after the other. */
abstract class ElementsCommand extends KvCommand {

    @Parameters(index = "0", paramLabel = "KEY", description = "The key of the set.")
    private String key;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "ELEMENT",
            description = "The elements.")
    private List<String> elements;

    /**
     * @param done what became of the elements, as in "added"
     */
    final int update(Kv store, Function<Bytes, Update> update, String done, Streams streams)
            throws IOException {
        List<Header> written = new ArrayList<>();
        try {
            for (String element : elements)
                written.add(store.update(bytes(key), update.apply(bytes(element))).header());
        } catch (KvException ended) {
            if (written.isEmpty()) throw ended;
            return reportPartial(
                    "the first " + written.size() + " elements are " + done, ended, streams);
        }
        streams.line(
                wantsJson()
                        ? new Json().object().header(written.getLast()).end().toString()
                        : done + HeaderFormatter.ofWrite(written.getLast()));
        return ExitCode.DONE;
    }
}
