package io.quorate.core.engine;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The consensus engines. A group keeps its engine for as long as it exists. */
public enum EngineKind {
    RAFT,
    PAXOS;

    /** The engine's name in settings, on the wire and on disk. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The word that the engine's papers use for a round: "term" or "ballot". */
    public String roundWord() {
        return switch (this) {
            case RAFT -> "term";
            case PAXOS -> "ballot";
        };
    }

    public static Optional<EngineKind> named(String word) {
        return Stream.of(values()).filter(kind -> kind.word().equals(word)).findAny();
    }
}
