package io.quorate.cli;

import io.quorate.cli.output.Streams;

import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Writes help texts to standard output. Unlike picocli's writer, it remembers write failures. */
final class HelpWriter extends Writer {

    private final Streams streams;
    private Optional<Streams.BrokenStream> failure = Optional.empty();

    HelpWriter(Streams streams) {
        this.streams = streams;
    }

    /** Throws the failure, if there was one. */
    void check() throws Streams.BrokenStream {
        if (failure.isPresent()) throw failure.get();
    }

    @Override
    public void write(char[] characters, int offset, int length) {
        if (failure.isPresent()) return;
        try {
            streams.write(new String(characters, offset, length).getBytes(StandardCharsets.UTF_8));
        } catch (Streams.BrokenStream broken) {
            failure = Optional.of(broken);
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
