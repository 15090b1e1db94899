package io.quorate.client;

import io.quorate.client.core.Failure;
import io.quorate.client.core.Floors;
import io.quorate.client.core.LeaderHint;
import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;
import io.quorate.client.internal.call.Failures;

import java.util.Optional;

/**
 * A call failed. The subclass and {@link #outcome()} both tell whether the operation took effect
 * anyway: not done, done or unknown.
 */
public abstract sealed class KvException extends RuntimeException
        permits NotDoneException, DoneException, OutcomeUnknownException {

    private static final long serialVersionUID = 1L;

    private final Outcome outcome;
    private final Reason reason;
    private final String facts;
    private final String leaderNode;
    private final String leaderAddress;
    private final transient Optional<Floors.Place> receipt;
    private transient Header ofRing;

    KvException(Failure failure) {
        super(Failures.describe(failure));
        this.outcome = failure.outcome();
        this.reason = failure.reason();
        this.facts = failure.message();
        this.leaderNode = failure.leader().node();
        this.leaderAddress = failure.leader().address();
        this.receipt = failure.receipt();
    }

    static KvException of(Failure failure) {
        return switch (failure.outcome()) {
            case NOT_DONE -> new NotDoneException(failure);
            case DONE -> new DoneException(failure);
            case UNKNOWN -> new OutcomeUnknownException(failure);
        };
    }

    static KvException invalid(String message) {
        return notDone(Reason.INVALID, message);
    }

    static KvException overloaded(String message) {
        return notDone(Reason.OVERLOADED, message);
    }

    /** The exception for a call that the client itself rejected, without sending anything. */
    static KvException notDone(Reason reason, String message) {
        return new NotDoneException(Failures.notDone(reason, message));
    }

    /** Gives this exception the stack of the calling thread instead of the event loop's. */
    final KvException thrownHere() {
        fillInStackTrace();
        return this;
    }

    /** Whether the operation took effect. */
    public Outcome outcome() {
        return outcome;
    }

    /** Why the call failed. */
    public Reason reason() {
        return reason;
    }

    /**
     * Whether a retry is safe and may succeed: the operation did not take effect, and the reason is
     * transient, such as a missing leader or a full disk.
     */
    public boolean isRetryable() {
        return outcome == Outcome.NOT_DONE && reason.mayPass();
    }

    /** The error's details in one line, without the outcome and the reason. */
    public String facts() {
        return facts;
    }

    /** If the operation took effect despite the error, the revision that the server reported. */
    Optional<Floors.Place> receipt() {
        return receipt == null ? Optional.empty() : receipt; // null: deserialised
    }

    /** The leader that the client last heard of; empty strings if it knows none. */
    public LeaderHint leader() {
        return new LeaderHint(leaderNode, leaderAddress);
    }

    /** Attaches a quorum keyspace's response header. Call it before throwing this exception. */
    final void setRingHeader(Header header) {
        ofRing = header;
    }

    final Optional<Header> ofRing() {
        return Optional.ofNullable(ofRing);
    }
}
