package io.quorate.api.etcd;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.call.EtcdError;
import io.quorate.call.GrpcErrors;
import io.quorate.core.command.ClusterVersion;
import io.quorate.etcd.EtcdElection;
import io.quorate.etcd.EtcdLock;
import io.quorate.v1.CampaignRequest;
import io.quorate.v1.LockRequest;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.UnlockRequest;

/**
 * Decides when to retry a request that joins, waits in or leaves a lock's queue. Each {@link
 * RetriedRequest} has one instance. For any other kind of request, all predicates are false.
 */
final class LockRetryPolicy {

    private final Object request;

    /**
     * Whether this request is unsafe to repeat because some member might still run release 0.4.0.
     * This applies only to requests that join or leave a lock's queue.
     *
     * <p>Lock calls with the same lease share one key in the queue. In 0.4.0, one call can delete
     * that key while another call holds the lock. {@link EtcdLockWaiter} describes how later
     * releases prevent this.
     */
    private final boolean mayMeetOldLockCall;

    /**
     * Whether an attempt of this Lock or Campaign was cut off after it was forwarded to another
     * member. Either contact with that member was lost, so that the outcome is unknown, or the
     * member turned the call away, for example because it was stopping.
     */
    private boolean wasWaitInterrupted;

    LockRetryPolicy(Object request, int clusterVersion) {
        this.request = request;
        this.mayMeetOldLockCall =
                (isForwardedLock() || isCleanUp())
                        && clusterVersion < ClusterVersion.WITH_LOCK_TAKEOVER;
    }

    void recordFailure(StatusRuntimeException failure) {
        wasWaitInterrupted |=
                isForwardedLock()
                        && (GrpcErrors.detailOf(failure).getOutcome() == OperationOutcome.UNKNOWN
                                || EtcdAvailability.isTurnedAway(failure.getStatus()));
    }

    /** Whether this is a forwarded Lock or Campaign that is safe to send twice. */
    boolean isRepeatableLock() {
        return isForwardedLock() && !mayMeetOldLockCall;
    }

    /** Whether this request removes the key of a failed Lock call from the lock's queue. */
    boolean isCleanUp() {
        return request instanceof UnlockRequest unlock && unlock.getModRevision() != 0;
    }

    /** Whether this request gets only one attempt, however that attempt fails. */
    boolean forbidsRetry() {
        return isCleanUp() && mayMeetOldLockCall;
    }

    /**
     * Whether to retry a Lock or Campaign even after a "no leader" or timeout error. This applies
     * once an earlier attempt has been cut off (see {@link #wasWaitInterrupted}). That attempt may
     * have put a key in the lock's queue, and giving up would leave the key there.
     */
    boolean waitsForMajority(Status status) {
        return wasWaitInterrupted
                && !mayMeetOldLockCall
                && (EtcdError.NO_LEADER.is(status) || EtcdError.TIMED_OUT.is(status));
    }

    /**
     * Whether this request concerns a key that is already in a lock's queue. If so, the request is
     * retried without a time limit while the cluster elects a leader. There are two cases:
     *
     * <ul>
     *   <li>The request waits for the lock. In etcd, too, a client keeps waiting through an
     *       election.
     *   <li>The request removes the key of a failed Lock call. If the key stayed in the queue, it
     *       would eventually hold the lock for a client that is no longer waiting.
     * </ul>
     */
    boolean isQueued() {
        return (request instanceof LockRequest lock && lock.getCreateRevision() != 0)
                || wasWaitInterrupted
                || isCleanUp()
                || (request instanceof CampaignRequest campaign
                        && campaign.getCreateRevision() != 0);
    }

    /**
     * Whether this is a forwarded Lock or Campaign that names a lease.
     *
     * <p>The lease matters for retries. With a lease, a retry reuses the first attempt's entry in
     * the lock's queue. Without one, a retry would get a new lease and a second entry, and would
     * wait behind the first entry.
     */
    private boolean isForwardedLock() {
        return (request instanceof EtcdLock.LockRequest lock && lock.getLease() != 0)
                || (request instanceof EtcdElection.CampaignRequest campaign
                        && campaign.getLease() != 0);
    }
}
