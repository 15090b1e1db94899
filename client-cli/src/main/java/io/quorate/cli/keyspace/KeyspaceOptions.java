package io.quorate.cli.keyspace;

import io.quorate.cli.base.SizeConverter;
import io.quorate.client.KeyspaceLimits;

import picocli.CommandLine.Option;

import java.util.Optional;
import java.util.OptionalLong;

/** The limits of a keyspace, as options. */
final class KeyspaceOptions {

    @Option(
            names = "--max-keys",
            paramLabel = "N",
            description = "How many keys the keyspace may hold. 0 means no limit.")
    private Optional<Long> keysMax = Optional.empty();

    @Option(
            names = "--max-bytes",
            converter = SizeConverter.class,
            paramLabel = "N",
            description =
                    "How many bytes all keys and values may have together, such as 8GiB."
                            + " 0 means no limit.")
    private Optional<Long> bytesMax = Optional.empty();

    @Option(
            names = "--max-value-bytes",
            converter = SizeConverter.class,
            paramLabel = "N",
            description = "How many bytes one value may have, up to 1572864. 0 means the most.")
    private Optional<Long> valueBytesMax = Optional.empty();

    @Option(
            names = "--max-history-bytes",
            converter = SizeConverter.class,
            paramLabel = "N",
            description =
                    "With a group of its own: how many bytes of history the keyspace may keep."
                            + " Then puts fail until a compaction. 0 means no limit.")
    private Optional<Long> historyBytesMax = Optional.empty();

    Optional<Long> historyBytesMax() {
        return historyBytesMax;
    }

    KeyspaceLimits limits() {
        return new KeyspaceLimits(limit(keysMax), limit(bytesMax), limit(valueBytesMax));
    }

    private static OptionalLong limit(Optional<Long> given) {
        return given.map(OptionalLong::of).orElseGet(OptionalLong::empty);
    }
}
