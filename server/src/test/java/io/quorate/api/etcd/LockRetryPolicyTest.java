package io.quorate.api.etcd;

import static io.quorate.core.command.ClusterVersion.WITH_LOCK_TAKEOVER;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.call.ApiError;
import io.quorate.call.EtcdError;
import io.quorate.etcd.EtcdElection;
import io.quorate.etcd.EtcdLock;
import io.quorate.v1.PutRequest;
import io.quorate.v1.UnlockRequest;

import org.junit.jupiter.api.Test;

import java.util.List;

class LockRetryPolicyTest {

    private static final Object LOCK = EtcdLock.LockRequest.newBuilder().setLease(7).build();
    private static final Object CAMPAIGN =
            EtcdElection.CampaignRequest.newBuilder().setLease(7).build();
    private static final Object CLEAN_UP = UnlockRequest.newBuilder().setModRevision(5).build();
    private static final Status NO_LEADER = EtcdError.NO_LEADER.status();

    @Test
    void aForwardedWaiterOutlastsAnElectionOnceItsKeyMayBeInTheQueue() {
        for (Object request : List.of(LOCK, CAMPAIGN)) {
            for (var failure : List.of(lostReplica(), EtcdAvailability.turnedAway())) {
                var policy = new LockRetryPolicy(request, WITH_LOCK_TAKEOVER);
                assertTrue(policy.isRepeatableLock());
                assertFalse(policy.isQueued());
                assertFalse(policy.waitsForMajority(NO_LEADER));

                policy.recordFailure(failure);

                assertTrue(policy.isQueued());
                assertTrue(policy.waitsForMajority(NO_LEADER));
                assertFalse(policy.waitsForMajority(Status.PERMISSION_DENIED));
            }
        }
    }

    @Test
    void aLockWithoutALeaseIsNotRepeatedAndNeitherIsAPut() {
        for (Object request :
                List.of(
                        EtcdLock.LockRequest.getDefaultInstance(),
                        PutRequest.getDefaultInstance())) {
            var policy = new LockRetryPolicy(request, WITH_LOCK_TAKEOVER);

            policy.recordFailure(lostReplica());

            assertFalse(policy.isRepeatableLock());
            assertFalse(policy.isQueued());
            assertFalse(policy.waitsForMajority(NO_LEADER));
        }
    }

    @Test
    void theCleanUpOfAFailedLockOutlastsAnElection() {
        var policy = new LockRetryPolicy(CLEAN_UP, WITH_LOCK_TAKEOVER);

        assertTrue(policy.isQueued());
        assertFalse(policy.forbidsRetry());
    }

    @Test
    void neitherALockNorItsCleanUpIsRepeatedDuringAnUpgrade() {
        var lock = new LockRetryPolicy(LOCK, WITH_LOCK_TAKEOVER - 1);

        lock.recordFailure(lostReplica());

        assertFalse(lock.isRepeatableLock());
        assertFalse(lock.waitsForMajority(NO_LEADER));
        assertTrue(new LockRetryPolicy(CLEAN_UP, WITH_LOCK_TAKEOVER - 1).forbidsRetry());
    }

    private static StatusRuntimeException lostReplica() {
        return ApiError.OUTCOME_UNKNOWN.exception("the connection closed");
    }
}
