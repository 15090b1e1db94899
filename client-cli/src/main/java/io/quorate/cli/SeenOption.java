package io.quorate.cli;

import io.quorate.client.KeyContext;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

import java.util.Optional;

/** Names the values that a write in a quorum keyspace replaces. */
final class SeenOption {

    @Option(
            names = "--seen",
            paramLabel = "CONTEXT",
            converter = Reader.class,
            description =
                    "In a quorum keyspace: replace exactly the values that an earlier"
                            + " answer knew. Its JSON has the context.")
    private Optional<KeyContext> context;

    static final class Reader implements ITypeConverter<KeyContext> {
        @Override
        public KeyContext convert(String text) {
            try {
                return KeyContext.parse(text);
            } catch (IllegalArgumentException mangled) {
                throw new TypeConversionException("it is no context, or it is cut short");
            }
        }
    }

    Optional<KeyContext> context() {
        return context;
    }
}
