package io.quorate.api.etcd;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.netty.channel.EventLoop;
import io.quorate.api.InnerCalls.InnerCall;
import io.quorate.api.LocalCall;
import io.quorate.api.MethodSpec;
import io.quorate.api.group.ReadLevel;
import io.quorate.auth.limit.RequestCost;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.v1.AddUserRequest;
import io.quorate.v1.CampaignRequest;
import io.quorate.v1.DumpKeysRequest;
import io.quorate.v1.DumpLeasesRequest;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KeepLeaseRequest;
import io.quorate.v1.LockRequest;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.SetPasswordRequest;
import io.quorate.v1.SignInRequest;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * One request to Quorate's API on behalf of an etcd client. This class sets each attempt's timeout,
 * and decides after which failures a retry is safe. Runs on the event loop.
 *
 * <p>A streaming request can have several responses. This class reads them until the stream ends or
 * the predicate {@code goesOn} returns false. The last response read is the request's result.
 */
final class RetriedRequest<Q, A> implements LocalCall.Caller<A> {

    /** The timeout of a request that must not be repeated. It equals etcd's request timeout. */
    private static final long WRITE_MILLIS = 7_000;

    /**
     * The timeout of one attempt of an idempotent request, so that the request is retried if the
     * leader hangs.
     */
    private static final long ATTEMPT_MILLIS = 2_000;

    /** How often an in-flight lease renewal checks whether the group's leader has changed. */
    private static final long LEADER_CHECK_MILLIS = 100;

    /** The timeout for reading one page of keys or leases while a keyspace is dumped. */
    private static final long DUMP_MILLIS = 60_000;

    /**
     * The timeout of a request that carries a password. It is long because on a busy member the
     * password can wait for seconds to be hashed.
     */
    private static final long PASSWORD_MILLIS = 30_000;

    private final EtcdCall call;
    private final MethodDescriptor<Q, A> method;
    private final Q request;
    private final Predicate<A> goesOn;
    private final BooleanSupplier isNextLocal;
    private final LockRetryPolicy lockPolicy;

    private long startNanos = System.nanoTime();
    private Optional<A> last = Optional.empty();

    /** The attempt that is under way. The next two fields hold its result and its timer. */
    private InnerCall<Q, A> attempt;

    private CompletableFuture<A> result;
    private Optional<Future<?>> timer = Optional.empty();
    private boolean isLocal;

    /** Whether the last failure is transient, and the request is safe to send again. */
    private boolean mayRepeat;

    RetriedRequest(
            EtcdCall call,
            MethodDescriptor<Q, A> method,
            Q request,
            Predicate<A> goesOn,
            BooleanSupplier isNextLocal) {
        this.call = call;
        this.method = method;
        this.request = request;
        this.goesOn = goesOn;
        this.isNextLocal = isNextLocal;
        this.lockPolicy = new LockRetryPolicy(request, call.node().first().state.clusterVersion());
    }

    CompletableFuture<A> send() {
        return retryLoop().start();
    }

    /**
     * Retries a request whose first attempt was made outside this class and has failed.
     *
     * @param firstNanos when the first attempt started
     */
    CompletableFuture<A> sendAgain(long firstNanos, StatusRuntimeException failure) {
        startNanos = firstNanos;
        return retryLoop().startAfter(classify(failure));
    }

    private RetryLoop<A> retryLoop() {
        return new RetryLoop<>(call.node().loop(), this::nextAttempt, _ -> retries());
    }

    private CompletableFuture<A> nextAttempt() {
        isLocal = isNextLocal.getAsBoolean();
        mayRepeat = false;
        result = new CompletableFuture<>();
        attempt = call.newInnerCall(method, this::inContext, this);
        timer = timeoutMillis().map(this::startTimer);
        MethodSpec<Q> spec = EtcdMethods.spec(method, request);
        call.start(attempt, isLocal ? spec.asLocalRead() : spec, request);
        return result;
    }

    private Context inContext(Context ofCall) {
        return isLocal ? ofCall.withValue(ReadLevel.IS_LOCAL, true) : ofCall;
    }

    private boolean retries() {
        if (lockPolicy.forbidsRetry()) return false;
        if (!mayRepeat || !call.mayRetry(lockPolicy.isQueued() ? System.nanoTime() : startNanos))
            return false;
        call.meter().holdAtLeast(RequestCost.bytesOf(request));
        return true;
    }

    @Override
    public void received(A response) {
        last = Optional.of(response);
        try {
            if (goesOn.test(response)) return;
            attempt.cancel();
            result.complete(response);
        } catch (StatusRuntimeException refusal) {
            attempt.cancel();
            result.completeExceptionally(refusal);
        }
    }

    @Override
    public void ended(Optional<StatusRuntimeException> failure) {
        timer.ifPresent(running -> running.cancel(false));
        if (failure.isEmpty()) result.complete(last.orElse(null));
        else result.completeExceptionally(classify(failure.get()));
    }

    /**
     * Records in {@link #mayRepeat} whether the failed attempt may be retried. Returns the error
     * that the client gets if there is no retry.
     */
    private StatusRuntimeException classify(StatusRuntimeException failure) {
        mayRepeat =
                last.isEmpty()
                        && (isTransient(GrpcErrors.detailOf(failure))
                                || EtcdAvailability.isTurnedAway(failure.getStatus())
                                || (lockPolicy.waitsForMajority(failure.getStatus())
                                        && !call.client().needsLeader()));
        lockPolicy.recordFailure(failure);
        if (!mayRepeat || !call.node().group().isExcluded()) return failure;
        // This member was removed, or has lost its disk. Instead of retrying, return the error that
        // makes the client try another member.
        mayRepeat = false;
        return EtcdAvailability.turnedAway();
    }

    private void timeOut() {
        attempt.cancel();
        ended(Optional.of(ApiError.OUTCOME_UNKNOWN.exception("no answer in time")));
    }

    /**
     * Starts an attempt's timeout. A lease renewal also times out as soon as the leader changes,
     * because the lease could expire while the renewal waits for a hung former leader.
     */
    private Future<?> startTimer(long millis) {
        EventLoop loop = call.node().loop();
        if (!(request instanceof KeepLeaseRequest))
            return loop.schedule(this::timeOut, millis, MILLISECONDS);
        var leader = call.node().group().engine.leader();
        long deadline = System.nanoTime() + MILLISECONDS.toNanos(millis);
        Runnable check =
                () -> {
                    if (System.nanoTime() - deadline >= 0
                            || !leader.equals(call.node().group().engine.leader())) timeOut();
                };
        return loop.scheduleWithFixedDelay(
                check, LEADER_CHECK_MILLIS, LEADER_CHECK_MILLIS, MILLISECONDS);
    }

    /**
     * The timeout of one attempt. Empty for requests whose timeout is enforced elsewhere: gets,
     * range reads, reads of the local replica, and calls that can be forwarded to another member.
     */
    private Optional<Long> timeoutMillis() {
        // A call that can be forwarded to another member needs no timeout here. The member that
        // serves the call enforces its own timeout, and keepalive pings detect that member's death.
        if (EtcdMethods.isForwardable(method) || isLocal) return Optional.empty();
        return switch (request) {
            case GetRequest _, RangeRequest _ -> Optional.empty();
            case AddUserRequest _, SetPasswordRequest _, SignInRequest _ ->
                    Optional.of(PASSWORD_MILLIS);
            case LockRequest lock -> Optional.of(lock.getWaitMs() + ATTEMPT_MILLIS);
            case CampaignRequest campaign -> Optional.of(campaign.getWaitMs() + ATTEMPT_MILLIS);
            case DumpKeysRequest _, DumpLeasesRequest _ -> Optional.of(DUMP_MILLIS);
            default -> Optional.of(isIdempotent() ? ATTEMPT_MILLIS : WRITE_MILLIS);
        };
    }

    private boolean isIdempotent() {
        if (EtcdMethods.isForwardable(method)) return lockPolicy.isRepeatableLock();
        return EtcdMethods.spec(method).is(MethodSpec.Trait.REPEATABLE) || lockPolicy.isCleanUp();
    }

    /**
     * Whether to retry after this failure. A write that was refused as OVERLOADED is usually not
     * retried, because its client might have given up already. There are two exceptions:
     *
     * <ul>
     *   <li>The write was refused only because a cross-group transaction has locked its key.
     *   <li>The write cleans up after a failed Lock call, by removing that call's key from the
     *       lock's queue. No client would repeat this cleanup, so it is retried here, even after a
     *       "no space" error.
     * </ul>
     */
    private boolean isTransient(ErrorDetail detail) {
        if (detail.getOutcome() == OperationOutcome.UNKNOWN) return isIdempotent();
        return detail.getOutcome() == OperationOutcome.NOT_DONE
                && switch (detail.getReason()) {
                    case OVERLOADED ->
                            isLocal
                                    || lockPolicy.isCleanUp()
                                    || request instanceof RangeRequest
                                    || request instanceof DumpKeysRequest
                                    || detail.getKeyLocked();
                    case NO_SPACE -> lockPolicy.isCleanUp();
                    case NOT_LEADER, NO_LEADER, NOT_CONFIRMED -> true;
                    default -> false;
                };
    }
}
