package io.quorate.cli.kv;

import io.quorate.cli.base.WriteQuorumOptions;
import io.quorate.cli.output.HeaderFormatter;
import io.quorate.client.Bytes;
import io.quorate.client.Header;
import io.quorate.client.Kv;
import io.quorate.client.KvException;
import io.quorate.client.QuorumOptions;
import io.quorate.client.Update;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The commands that add or remove elements of a set, with one request for each element. */
public abstract class ElementsCommand extends KvCommand {

    @Parameters(index = "0", paramLabel = "KEY", description = "The key of the set.")
    private String key;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "ELEMENT",
            description = "The elements.")
    private List<String> elements;

    /** Applies the update to each element. {@code done} is the word to print, such as "added". */
    final int update(Kv store, Function<Bytes, Update> update, String done) throws IOException {
        List<Header> written = new ArrayList<>();
        try {
            for (String element : elements)
                written.add(store.update(bytes(key), update.apply(bytes(element))).header());
        } catch (KvException ended) {
            if (written.isEmpty()) throw ended;
            return reportPartial("the first " + written.size() + " elements are " + done, ended);
        }
        Header last = written.getLast();
        return print(done + HeaderFormatter.ofWrite(last), json -> json.header(last));
    }

    @Command(
            name = "sadd",
            description = "Adds elements to a set in a quorum keyspace.",
            footer = {
                "",
                "The keyspace must have been created with '--conflict set'. A set has at most 1000",
                "elements, of 1 MiB together.",
                "",
                "Examples:",
                "  kvctl sadd --keyspace carts anna milk eggs",
                "  kvctl sadd --keyspace carts --ttl 24h anna tea"
            })
    public static final class Add extends ElementsCommand {

        @Option(
                names = "--ttl",
                paramLabel = "TIME",
                description =
                        "Remove them after this time, unless they are added again: 1s to 720h.")
        private Optional<Duration> ttl;

        @Mixin private WriteQuorumOptions writeQuorum;

        @Override
        protected QuorumOptions quorum() {
            return writeQuorum.options();
        }

        @Override
        protected int run(Kv store) throws IOException {
            if (ttl.filter(Duration::isZero).isPresent())
                throw usageError("--ttl must be 1s to 720h");
            return update(
                    store, element -> new Update.Add(element, ttl.orElse(Duration.ZERO)), "added");
        }
    }

    @Command(
            name = "srem",
            description = "Removes elements from a set in a quorum keyspace.",
            footer = {
                "",
                "It reads the set first. An addition that it has not found stays.",
                "",
                "Examples:",
                "  kvctl srem --keyspace carts anna milk"
            })
    public static final class Remove extends ElementsCommand {

        @Mixin private UpdateQuorumOptions quorum;

        @Override
        protected QuorumOptions quorum() {
            return quorum.options();
        }

        @Override
        protected int run(Kv store) throws IOException {
            return update(store, Update.Remove::new, "removed");
        }
    }
}
