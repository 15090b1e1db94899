package io.quorate.cli.kv;

import io.quorate.client.KeyContext;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

import java.util.Optional;

/**
 * The option {@code --seen}, for writes to a Dynamo-style keyspace. It takes the causal context
 * from an earlier response, so that the write replaces exactly the values seen then.
 */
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
                KeyContext seen = KeyContext.parse(text);
                // Refuse an empty causal context. No response contains one, so it must be a
                // mistake, and a delete with it would remove all values of the key.
                if (seen.equals(KeyContext.NONE)) throw mangled();
                return seen;
            } catch (IllegalArgumentException unreadable) {
                throw mangled();
            }
        }

        private static TypeConversionException mangled() {
            return new TypeConversionException("it is no context, or it is cut short");
        }
    }

    Optional<KeyContext> context() {
        return context;
    }
}
