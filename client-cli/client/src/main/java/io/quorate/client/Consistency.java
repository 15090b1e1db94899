package io.quorate.client;

import io.quorate.client.core.Guarantee;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;

/** How fresh a read's response must be. A server that cannot meet the level refuses the read. */
public sealed interface Consistency {

    /** The latest value: the read sees every write acknowledged before it began. */
    Consistency LINEARIZABLE = new Linearizable();

    /** The answering member's local state, which may be stale. It does not ask other members. */
    Consistency EVENTUAL = new Eventual();

    /**
     * The state exactly as it was at a revision, which must be at least 1. Any member can answer.
     * The server refuses a revision that does not exist yet.
     */
    static Consistency atRevision(long revision) {
        return new AtRevision(revision);
    }

    /**
     * At least as new as what a session has seen. Any member can answer without asking others, once
     * it has caught up with the token. {@link Session} keeps such a token.
     *
     * @param guarantees the guarantees that the read must keep, at least one
     */
    static Consistency session(Token token, Set<Guarantee> guarantees) {
        return new InSession(token, guarantees);
    }

    /**
     * Bounded staleness: the read sees every write acknowledged at least {@code staleness} before
     * it began. A member that knows its state to be fresh enough answers at once.
     *
     * @param staleness from a millisecond to a day, in whole milliseconds
     */
    static Consistency bounded(Duration staleness) {
        if (staleness.compareTo(Bounded.MIN) < 0) {
            throw new IllegalArgumentException("a staleness is at least 1 ms, not " + staleness);
        }
        return new Bounded(staleness);
    }

    /** The level {@link #LINEARIZABLE}: a read sees every write acknowledged before it began. */
    record Linearizable() implements Consistency {

        @Override
        public String toString() {
            return "linearizable";
        }
    }

    /** The level {@link #EVENTUAL}: a read sees what the answering member has applied. */
    record Eventual() implements Consistency {

        @Override
        public String toString() {
            return "eventual";
        }
    }

    /** The level {@link #atRevision}: a read sees the state exactly as of one revision. */
    record AtRevision(long revision) implements Consistency {

        public AtRevision {
            if (revision < 1) {
                throw new IllegalArgumentException("a revision is at least 1, not " + revision);
            }
        }

        @Override
        public String toString() {
            return "at_revision";
        }
    }

    /**
     * The level {@link #session}: a read sees at least what a session has seen. In a response
     * header, {@code token} is the session's updated token, which includes that response.
     *
     * @param guarantees the guarantees that the read asked for
     */
    record InSession(Token token, Set<Guarantee> guarantees) implements Consistency {

        /** Copies the set of guarantees, which must not be empty. */
        public InSession {
            if (guarantees.isEmpty()) {
                throw new IllegalArgumentException("a session promises at least one guarantee");
            }
            guarantees = Set.copyOf(EnumSet.copyOf(guarantees));
        }

        @Override
        public String toString() {
            return "session";
        }
    }

    /**
     * The level {@link #bounded}: a read is stale by at most {@code staleness}. In a response
     * header, {@code staleness} is the bound that the read actually met, which may be zero.
     */
    record Bounded(Duration staleness) implements Consistency {

        private static final Duration MIN = Duration.ofMillis(1);
        private static final Duration MAX = Duration.ofDays(1);

        public Bounded {
            if (staleness.isNegative() || staleness.compareTo(MAX) > 0) {
                throw new IllegalArgumentException("a staleness is at most a day: " + staleness);
            }
        }

        @Override
        public String toString() {
            return "bounded";
        }
    }
}
