package io.quorate.cli.base;

import io.quorate.client.QuorumSettings;

import picocli.CommandLine.Option;

import java.util.Optional;
import java.util.OptionalInt;

/** The settings of a new quorum keyspace, as options. */
public final class RingOptions {

    enum Conflict {
        siblings,
        lww,
        counter,
        set
    }

    @Option(
            names = "--copies",
            paramLabel = "N",
            description =
                    "With quorum: how many members hold the keys, 1 to 5. Default: 3,"
                            + " or all if they are fewer")
    private Optional<Integer> copies;

    @Option(
            names = "--r",
            paramLabel = "R",
            description = "With quorum: how many replicas answer a read. Default: a majority")
    private Optional<Integer> r;

    @Option(
            names = "--w",
            paramLabel = "W",
            description = "With quorum: how many replicas store a write. Default: a majority")
    private Optional<Integer> w;

    @Option(
            names = "--conflict",
            paramLabel = "RULE",
            description =
                    "With quorum: what becomes of writes that did not know of each"
                            + " other. siblings: all values stay. lww: the last writer wins, and"
                            + " the others are lost. counter: increments add up. set: additions"
                            + " and removals merge. Default: ${DEFAULT-VALUE}")
    private Conflict conflict = Conflict.siblings;

    public QuorumSettings settings() {
        return new QuorumSettings(
                number(copies),
                number(r),
                number(w),
                switch (conflict) {
                    case siblings -> QuorumSettings.Conflict.SIBLINGS;
                    case lww -> QuorumSettings.Conflict.LAST_WRITER_WINS;
                    case counter -> QuorumSettings.Conflict.COUNTER;
                    case set -> QuorumSettings.Conflict.SET;
                });
    }

    public static OptionalInt number(Optional<Integer> given) {
        return given.map(OptionalInt::of).orElseGet(OptionalInt::empty);
    }
}
