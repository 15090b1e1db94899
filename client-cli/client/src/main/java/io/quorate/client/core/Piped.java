package io.quorate.client.core;

/**
 * One operation on its way through a {@link PipelineMachine}. Only the machine changes it.
 *
 * @param <O> the driver's object for the operation
 */
public final class Piped<O> {

    final CallKind kind;
    final int bytes;
    final long submittedNanos;
    private final O operation;
    private final long deadlineNanos;
    private final long lastSendNanos;

    /** Whether the operation is in flight on the current stream, in the batch {@link #batch}. */
    boolean isSent;

    long batch;

    /** Whether the caller has the operation's outcome. */
    boolean isCompleted;

    boolean isIndependent;
    private boolean mayBeDone;
    private boolean wasRejected;
    private int credentialRefusals;

    /**
     * A new operation.
     *
     * @param kind decides when the client may repeat it
     * @param bytes what it counts toward the size of a batch
     * @param deadlineNanos when the caller gets an outcome at the latest. The driver watches this
     *     time
     */
    public Piped(O operation, CallKind kind, int bytes, long nowNanos, long deadlineNanos) {
        this.operation = operation;
        this.kind = kind;
        this.bytes = bytes;
        this.submittedNanos = nowNanos;
        this.deadlineNanos = deadlineNanos;
        this.lastSendNanos = deadlineNanos - CallMachine.noRetryNanos(deadlineNanos - nowNanos);
    }

    /** The object by which the client's I/O code tracks this operation. */
    public O operation() {
        return operation;
    }

    /** When the caller gets an outcome at the latest. */
    public long deadlineNanos() {
        return deadlineNanos;
    }

    /** Records that a member rejected an attempt of the operation without executing it. */
    void markRejected() {
        wasRejected = true;
    }

    /** Counts a rejection of the operation's credential, and returns the total. */
    int countCredentialRefusal() {
        return ++credentialRefusals;
    }

    /** Whether it is too late to repeat this write, as a response could hardly come in time. */
    boolean isTooLate(long nowNanos) {
        boolean isLastMoment = wasRejected && kind == CallKind.WRITE && nowNanos >= lastSendNanos;
        return isLastMoment || nowNanos >= deadlineNanos;
    }

    /**
     * Records that an attempt got no response. For an exactly-once write, that attempt may have
     * taken effect. So if a retry is rejected, the write's outcome is unknown.
     */
    void lost() {
        mayBeDone = kind == CallKind.WRITE_ONCE;
    }

    /** The outcome after a rejection: UNKNOWN if an earlier attempt may have taken effect. */
    Outcome undone() {
        return mayBeDone ? Outcome.UNKNOWN : Outcome.NOT_DONE;
    }

    /** The operation's outcome if the client abandons it now. */
    Outcome ifDropped() {
        boolean isWrite = kind == CallKind.WRITE || kind == CallKind.WRITE_ONCE;
        return isSent && isWrite ? Outcome.UNKNOWN : undone();
    }

    /**
     * Allows later operations to overtake this one. If a cross-group transaction has locked this
     * operation's key, this operation fails instead of delaying the later ones.
     */
    public void markAsIndependent() {
        isIndependent = true;
    }
}
