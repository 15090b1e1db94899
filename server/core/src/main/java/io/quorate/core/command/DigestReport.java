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
         * The member has found stored rows that differ from the rows it wrote.
         *
         * @param expected the digest that the state would have without the corruption, which the
         *     member updates as it applies entries. The log stores this field only since {@link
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
