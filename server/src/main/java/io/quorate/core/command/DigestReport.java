package io.quorate.core.command;

import io.quorate.core.NodeId;

import java.util.Optional;

/** One member's report for a corruption check: the digest of its state after an entry. */
public record DigestReport(NodeId node, Weight weight, Result result) {

    /** Whether the member's report counts toward a majority. Only a voter's does. */
    public enum Weight {
        VOTER,
        LEARNER
    }

    public sealed interface Result {

        /** The state has this digest at this revision. */
        record Computed(long revision, Digest digest) implements Result {}

        /**
         * The member has found rows that differ from what it wrote.
         *
         * @param expected the digest that the member's state should have. The member updates this
         *     digest as it applies entries. Log entries include it only since {@link
         *     ClusterVersion} 2
         */
        record Corrupt(Optional<Computed> expected) implements Result {

            /** Reports corruption without an expected digest. */
            public Corrupt() {
                this(Optional.empty());
            }
        }

        /** The member did not report in time. */
        record Missing() implements Result {}
    }
}
