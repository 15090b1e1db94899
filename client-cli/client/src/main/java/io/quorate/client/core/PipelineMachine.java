package io.quorate.client.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The client's state machine for a pipeline. Operations take effect in the order of the calls, even
 * across several streams. Only a write with an unknown outcome may take effect late or never.
 * Whenever the stream can take a batch, all waiting operations are sent together. Results come in
 * the order of sending.
 *
 * <p>When a stream ends, the next one resends the operations that have no result, in order. An
 * exactly-once write keeps its sequence number. Any other write that may have been sent is not
 * resent, because it might be done twice; its outcome is unknown. Resending keeps the order because
 * of a server rule: once a server rejects an operation that the client could retry at another
 * member, it runs no later operation of that stream.
 *
 * <p>A follower may forward a stream to the leader. A busy stream never ends by itself, so it would
 * keep that detour. The client therefore also tries to connect to the leader directly. Once that
 * works, the stream drains its results, and the next stream goes to the leader.
 *
 * @param <O> an operation
 */
public final class PipelineMachine<O> {

    /** The most operations in a batch, because a server accepts no more. */
    public static final int BATCH_OPERATIONS_MAX = 1_024;

    /** The size limit of a batch, well below the 2 MiB that a server accepts in one message. */
    public static final int BATCH_BYTES_MAX = 512 << 10;

    /** The most unanswered batches. One can be in transit while the server works on others. */
    public static final int BATCHES_UNANSWERED_MAX = 4;

    private enum State {
        IDLE,
        OPENING,
        OPEN,
        /** The machine sends nothing more on the stream, because a member refused an operation. */
        ENDING,
        /** The stream is being closed because no operation is using it. */
        CLOSING_UNUSED,
        ABANDONING,
        PAUSING
    }

    private final Routing routing;
    private final CallKind kind;
    private final PendingOperations<O> pending = new PendingOperations<>();
    private final EndpointErrors errors = new EndpointErrors();
    private State state = State.IDLE;
    private Endpoint target;
    private long tried;
    private int rounds;
    private int silences;
    private long dueNanos = Long.MAX_VALUE;
    private long openedNanos;
    private long progressNanos;
    private boolean isForwarded;
    private long probedNanos;

    /**
     * The leader to which the pipeline will switch once the current stream has returned all its
     * results. Present only if a follower is forwarding that stream, and a direct connection to the
     * leader is ready.
     */
    private Optional<LeaderHint> connectedLeader = Optional.empty();

    private boolean isStuck;
    private boolean isClosed;

    /** How many streams in a row ended with a rejected credential, with no result in between. */
    private int credentialRetries;

    private Reason lastReason = Reason.DEADLINE_PASSED;
    private long memberFoundNanos = Long.MIN_VALUE;

    /** Creates a pipeline without a stream yet. The call kind decides which member it will use. */
    public PipelineMachine(Routing routing, CallKind kind) {
        this.routing = routing;
        this.kind = kind;
    }

    /** When the driver is to report {@link PipelineInput.Elapsed}; changes with every step. */
    public long dueNanos() {
        return switch (state) {
            case OPENING, PAUSING -> dueNanos;
            case OPEN, ENDING -> silenceEndsNanos();
            case IDLE, CLOSING_UNUSED, ABANDONING -> Long.MAX_VALUE;
        };
    }

    /**
     * When to close an idle stream, or abandon a stream that gets no responses. A stream is never
     * abandoned while a caller waits for a write that cannot be retried. Abandoning it would leave
     * that write's outcome unknown.
     */
    private long silenceEndsNanos() {
        boolean isIdle = state == State.OPEN && !pending.anyIsSent();
        if (isIdle) return progressNanos + Routing.UNUSED_NANOS_MAX;
        if (pending.isPlainWriteAwaited()) return Long.MAX_VALUE;
        return progressNanos + (CallMachine.READ_PATIENCE_NANOS << Math.min(silences, 8));
    }

    /** Whether an operation has timed out, and the stream has stopped returning results. */
    public boolean isStuck() {
        return isStuck && pending.anyIsSent();
    }

    /**
     * Advances the pipeline by one event, such as a new operation, a result or a timeout. Returns
     * what the driver has to do, in order. {@code nowNanos} is on the driver's monotonic clock.
     */
    public List<PipelineEffect<O>> step(long nowNanos, PipelineInput<O> input) {
        if (input instanceof PipelineInput.Submitted<O> submitted) {
            return submitted(nowNanos, submitted.operation());
        }
        if (input instanceof PipelineInput.Expired<O> expired) {
            return expired(nowNanos, expired.operation());
        }
        if (input instanceof PipelineInput.GivenUp<O> givenUp) {
            return drop(givenUp.operation(), Reason.CANCELLED, "");
        }
        if (input instanceof PipelineInput.LeaderFound) {
            return state == State.PAUSING ? nextRound(nowNanos) : List.of();
        }
        if (input instanceof PipelineInput.LeaderConnected<O> connected) {
            connectedLeader = Optional.of(connected.leader());
            return List.of();
        }
        if (input instanceof PipelineInput.Elapsed) return elapsed(nowNanos);
        if (input instanceof PipelineInput.Closed) return closed();
        return stepOfStream(nowNanos, input);
    }

    /** Handles an input that concerns the pipeline's stream, such as a response or its end. */
    private List<PipelineEffect<O>> stepOfStream(long now, PipelineInput<O> input) {
        if (input instanceof PipelineInput.Writable) return writable(now);
        if (input instanceof PipelineInput.Answered<O> result) return answered(now, result.node());
        if (input instanceof PipelineInput.Refused<O> result) return refused(now, result.refusal());
        if (input instanceof PipelineInput.Ended<O> end) return ended(now, end.why());
        if (input instanceof PipelineInput.Broken<O> end) return broken(now, end.message());
        if (input instanceof PipelineInput.NotSignedIn<O> none) return notSignedIn(now, none.why());
        throw new IllegalStateException("no rule for " + input);
    }

    private List<PipelineEffect<O>> submitted(long now, Piped<O> operation) {
        if (isClosed) return drop(operation, Reason.CANCELLED, "the pipeline is closed");
        pending.add(operation);
        return state == State.IDLE ? openNext(now) : List.of();
    }

    private List<PipelineEffect<O>> openNext(long now) {
        routing.returnIfDue(now);
        Optional<Endpoint> next = routing.next(kind, tried);
        return next.isPresent() ? open(now, next.get()) : pause(now, 0);
    }

    private List<PipelineEffect<O>> open(long now, Endpoint endpoint) {
        state = State.OPENING;
        isStuck = false;
        target = endpoint;
        openedNanos = now;
        probedNanos = now;
        connectedLeader = Optional.empty();
        isForwarded = kind != CallKind.LOCAL_READ && routing.isHandedOn(now);
        tried |= 1L << endpoint.index();
        dueNanos = now + routing.connectTimeoutNanos(endpoint);
        return List.of(new PipelineEffect.Open<>(endpoint));
    }

    private List<PipelineEffect<O>> pause(long now, long atLeastNanos) {
        state = State.PAUSING;
        rounds++;
        tried = 0;
        dueNanos = now + Math.max(atLeastNanos, routing.pauseNanos(rounds));
        return List.of(new PipelineEffect.Wait<>());
    }

    private List<PipelineEffect<O>> nextRound(long now) {
        routing.pauseEnded();
        return goOn(now);
    }

    /** Opens a new stream if any operations are waiting to be sent; otherwise goes idle. */
    private List<PipelineEffect<O>> goOn(long now) {
        state = State.IDLE;
        return pending.anyWaits() ? openNext(now) : List.of();
    }

    private List<PipelineEffect<O>> writable(long now) {
        if (state == State.OPENING) state = State.OPEN;
        if (state != State.OPEN || isStuck() || pending.isFull()) return List.of();
        if (connectedLeader.isPresent())
            return pending.anyIsSent() ? List.of() : moveTo(connectedLeader.get());
        if (!pending.anyIsSent()) progressNanos = now;
        List<PipelineEffect<O>> effects = new ArrayList<>(1);
        List<O> batch = pending.nextBatch(now, late -> effects.add(failUndone(late)));
        if (!batch.isEmpty()) effects.add(new PipelineEffect.Send<>(batch));
        return effects;
    }

    private List<PipelineEffect<O>> moveTo(LeaderHint leader) {
        routing.learnLeader(leader);
        tried = 0;
        return close(State.CLOSING_UNUSED);
    }

    /** Probes for a direct connection to the leader, with exponential backoff between probes. */
    private Optional<PipelineEffect<O>> probe(long now, String node) {
        long pauseNanos =
                Math.max(
                        Routing.FORWARDING_NANOS_FIRST,
                        Math.min(probedNanos - openedNanos, Routing.FORWARDING_NANOS_MAX));
        if (now - probedNanos < pauseNanos || routing.isHandedOn(now)) return Optional.empty();
        probedNanos = now;
        LeaderHint leader = routing.hintOf(node);
        return routing.endpointOf(leader.address())
                .filter(its -> !its.equals(target))
                .map(its -> new PipelineEffect.ProbeLeader<>(leader, its));
    }

    private Piped<O> nextAnswered(long now) {
        progressNanos = now;
        isStuck = false;
        silences = 0;
        credentialRetries = 0;
        routing.responded(target);
        return pending.answered();
    }

    private List<PipelineEffect<O>> answered(long now, String node) {
        if (!pending.anyIsSent()) return protocolError(now);
        Piped<O> done = nextAnswered(now);
        boolean isWrite = done.kind == CallKind.WRITE || done.kind == CallKind.WRITE_ONCE;
        List<PipelineEffect<O>> effects = new ArrayList<>(1);
        if (isWrite) failOvertaken(effects);
        rounds = 0;
        tried = 1L << target.index();
        errors.clear();
        noteReason(now, Reason.DEADLINE_PASSED);
        if (isWrite) routing.writeAnswered(target, openedNanos, node);
        else routing.readAnswered(kind, target, openedNanos, node);
        if (isWrite && isForwarded) probe(now, node).ifPresent(effects::add);
        if (done.isCompleted) return effects;
        done.isCompleted = true;
        effects.add(new PipelineEffect.Succeed<>(done.operation()));
        if (isWrite && routing.anyoneWaits()) effects.add(new PipelineEffect.WakeWaiting<>());
        return effects;
    }

    /**
     * Fails a rejected write if a later write has succeeded, because its retry would take effect
     * out of order. This can happen with servers of release 0.1.0, which may go on after a
     * rejection.
     */
    private void failOvertaken(List<PipelineEffect<O>> effects) {
        for (Piped<O> each : pending.overtaken()) {
            effects.add(failUndone(each));
        }
    }

    private List<PipelineEffect<O>> refused(long now, Input.Refused refusal) {
        if (!pending.anyIsSent()) return protocolError(now);
        Piped<O> failed = nextAnswered(now);
        Reason why = refusal.reason();
        routing.refused(now, target, refusal.outcome(), why);
        note(now, why, refusal.message());
        if (failed.isCompleted) return List.of();
        return switch (refusal.outcome()) {
            case DONE -> List.of(fail(failed, Failure.ofDone(refusal, routing.leader())));
            case UNKNOWN -> {
                boolean isWrite = failed.kind == CallKind.WRITE;
                if (isWrite || why == Reason.ANSWER_NOT_KEPT) {
                    yield List.of(fail(failed, Outcome.UNKNOWN, why, refusal.message()));
                }
                failed.lost();
                yield retry(failed);
            }
            case NOT_DONE -> {
                boolean isRetried =
                        why.remedy() == RetryAction.SIGN_IN
                                ? failed.countCredentialRefusal() <= routing.credentialRetriesMax()
                                : why.remedy() != RetryAction.NONE;
                boolean leaves =
                        why == Reason.KEY_LOCKED
                                && failed.isIndependent
                                && failed.undone() == Outcome.NOT_DONE;
                if (isRetried && !leaves) yield retry(failed);
                yield List.of(fail(failed, failed.undone(), why, refusal.message()));
            }
        };
    }

    /**
     * Repeats an operation on the next stream. No later operation may take effect before it, so the
     * machine sends nothing more on this stream.
     */
    private List<PipelineEffect<O>> retry(Piped<O> operation) {
        pending.rejected(operation);
        if (state != State.OPEN) return List.of();
        state = State.ENDING;
        return List.of(new PipelineEffect.Finish<>());
    }

    private List<PipelineEffect<O>> protocolError(long now) {
        note(now, Reason.PROTOCOL_BROKEN, "a result of nothing that was sent");
        return close(State.ABANDONING);
    }

    private List<PipelineEffect<O>> ended(long now, Input.Refused why) {
        routing.refused(now, target, why.outcome(), why.reason());
        routing.met(why.clusterId());
        if (why.reason() == Reason.WRONG_CLUSTER) routing.noteOtherCluster(target, why.clusterId());
        note(now, why.reason(), why.message());
        boolean isUnreadable = why.reason() == Reason.INCOMPATIBLE_LIBRARY;
        pending.streamEnded(isUnreadable ? Piped::markUnreadable : Piped::markRejected);
        RetryAction remedy = why.reason().remedy();
        boolean isRefusedAgain =
                remedy == RetryAction.SIGN_IN
                        && credentialRetries >= routing.credentialRetriesMax();
        boolean signsIn = remedy == RetryAction.SIGN_IN && !isRefusedAgain && pending.anyWaits();
        credentialRetries = signsIn ? credentialRetries + 1 : 0;
        if (isClosed || remedy == RetryAction.NONE || isRefusedAgain) {
            state = State.IDLE;
            Reason reason = isClosed ? Reason.CANCELLED : why.reason();
            return failAll(each -> fail(each, each.undone(), reason, why.message()));
        }
        if (!pending.anyWaits()) return goOn(now);
        return switch (remedy) {
            case NONE, ANOTHER_MEMBER -> tryAnother(now);
            case TIME -> pause(now, why.retryAfterNanos());
            case NAMED_MEMBER -> follow(now, why);
            case SIGN_IN -> open(now, target);
        };
    }

    private List<PipelineEffect<O>> notSignedIn(long now, Failure why) {
        noteReason(now, why.reason());
        errors.notSignedIn(why.message());
        if (why.reason().mayPass()) return pause(now, 0);
        state = State.IDLE;
        tried = 0;
        credentialRetries = 0;
        return failAll(this::failUndone);
    }

    private List<PipelineEffect<O>> failAll(Function<Piped<O>, PipelineEffect<O>> how) {
        List<PipelineEffect<O>> effects = new ArrayList<>();
        for (Piped<O> each : pending.giveUp()) {
            if (!each.isCompleted) effects.add(how.apply(each));
        }
        return effects;
    }

    private List<PipelineEffect<O>> tryAnother(long now) {
        routing.notLeading(target);
        return goOn(now);
    }

    private List<PipelineEffect<O>> follow(long now, Input.Refused refused) {
        Optional<Endpoint> next = routing.follow(now, kind, target, refused, isForwarded, tried);
        return next.isPresent() ? open(now, next.get()) : goOn(now);
    }

    private List<PipelineEffect<O>> broken(long now, String message) {
        if (state == State.CLOSING_UNUSED) return goOn(now);
        if (state == State.ENDING && !pending.anyIsSent()) return endedAsAsked(now);
        if (!isClosed) routing.failed(target);
        boolean isUnsent = !pending.anyIsSent();
        String overdue = isUnsent ? "no connection in time" : "no answer in time";
        String what = state == State.ABANDONING && !isClosed ? overdue : message;
        note(now, isUnsent ? Reason.UNREACHABLE : Reason.CONNECTION_LOST, what);
        List<PipelineEffect<O>> effects = new ArrayList<>();
        String where = target.address() + ": " + what;
        pending.streamEnded(lost -> {
            lost.lost();
            if (lost.kind != CallKind.WRITE || lost.isCompleted) return;
            effects.add(fail(lost, Outcome.UNKNOWN, Reason.CONNECTION_LOST, where));
        });
        effects.addAll(goOn(now));
        return effects;
    }

    /**
     * Handles the end of a stream that this client closed because a member rejected an operation.
     * Requeues the rejected operations, and backs off.
     */
    private List<PipelineEffect<O>> endedAsAsked(long now) {
        pending.streamEnded(Piped::markRejected);
        return pause(now, 0);
    }

    private List<PipelineEffect<O>> elapsed(long now) {
        if (now < dueNanos()) return List.of();
        return switch (state) {
            case IDLE, CLOSING_UNUSED, ABANDONING -> List.of();
            case PAUSING -> nextRound(now);
            case OPENING -> stillUnopened(now);
            case OPEN, ENDING -> {
                boolean isUnused = state == State.OPEN && !pending.anyIsSent();
                if (isUnused) tried = 0;
                else silences++;
                yield close(isUnused ? State.CLOSING_UNUSED : State.ABANDONING);
            }
        };
    }

    /** Abandons a stream that is slow to open, unless there is no other endpoint to try. */
    private List<PipelineEffect<O>> stillUnopened(long now) {
        if (routing.next(kind, 1L << target.index()).isPresent()) return close(State.ABANDONING);
        dueNanos = now + CallMachine.READ_PATIENCE_NANOS;
        return List.of();
    }

    private List<PipelineEffect<O>> close(State closing) {
        state = closing;
        return List.of(new PipelineEffect.Abandon<>());
    }

    /**
     * Fails a timed-out operation. If the stream has also stopped returning results, marks it as
     * stuck, so that new calls use another stream.
     */
    private List<PipelineEffect<O>> expired(long now, Piped<O> operation) {
        if (operation.isCompleted) return List.of();
        if (!operation.isSent) return drop(operation, reasonFor(operation), errors.toString());
        if (now - progressNanos >= CallMachine.READ_PATIENCE_NANOS) {
            isStuck = true;
            routing.failed(target);
        }
        return drop(operation, Reason.DEADLINE_PASSED, target.address() + ": no answer in time");
    }

    /**
     * Fails an operation for its caller. If the operation was already sent, the pipeline keeps
     * tracking it until its result arrives.
     */
    private List<PipelineEffect<O>> drop(Piped<O> operation, Reason reason, String message) {
        if (operation.isCompleted) return List.of();
        pending.dropped(operation);
        return List.of(fail(operation, operation.ifDropped(), reason, message));
    }

    private List<PipelineEffect<O>> closed() {
        isClosed = true;
        if (state == State.PAUSING) routing.pauseEnded();
        List<PipelineEffect<O>> effects =
                failAll(each -> fail(each, each.ifDropped(), Reason.CANCELLED, ""));
        switch (state) {
            case IDLE, CLOSING_UNUSED, ABANDONING -> {}
            case PAUSING -> state = State.IDLE;
            case OPENING, OPEN, ENDING -> effects.addAll(close(State.ABANDONING));
        }
        return effects;
    }

    private PipelineEffect<O> failUndone(Piped<O> each) {
        return fail(each, each.undone(), reasonFor(each), errors.toString());
    }

    private PipelineEffect<O> fail(
            Piped<O> operation, Outcome outcome, Reason reason, String message) {
        return fail(operation, new Failure(outcome, reason, message, routing.leader()));
    }

    private PipelineEffect<O> fail(Piped<O> operation, Failure failure) {
        operation.isCompleted = true;
        return new PipelineEffect.Fail<>(operation.operation(), failure);
    }

    private void note(long now, Reason reason, String problem) {
        noteReason(now, errors.refused(target, reason, problem));
    }

    private void noteReason(long now, Reason reason) {
        lastReason = reason;
        if (reason != Reason.UNREACHABLE) memberFoundNanos = now;
    }

    /**
     * The reason to report for a failed operation. Reports CONNECTION_LOST instead of UNREACHABLE
     * if the client has reached any member since the operation began.
     */
    private Reason reasonFor(Piped<O> operation) {
        boolean hasLostMember =
                lastReason == Reason.UNREACHABLE && memberFoundNanos >= operation.submittedNanos;
        return hasLostMember ? Reason.CONNECTION_LOST : lastReason;
    }
}
