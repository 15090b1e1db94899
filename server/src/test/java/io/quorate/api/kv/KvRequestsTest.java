package io.quorate.api.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.StatusRuntimeException;
import io.quorate.api.group.KeyspaceResolver;
import io.quorate.api.group.ServiceFixture;
import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;
import io.quorate.call.SessionTokenState;
import io.quorate.core.NodeId;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.session.Floor;
import io.quorate.peer.LocalNodeInfo;
import io.quorate.peer.TestNodeInfo;
import io.quorate.peer.TestPeers;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.Fence;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RequestContext;
import io.quorate.v1.Txn;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnPut;
import io.quorate.v1.TxnRequest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Optional;

/**
 * A request is validated before it becomes a command, because an invalid one is its caller's fault.
 */
final class KvRequestsTest {

    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final long OVER = Long.MIN_VALUE;
    private static final LocalNodeInfo SELF =
            TestNodeInfo.of(7, new NodeId("n1"), 11, "h:1", "h:2", "0.1.0", "raft", "");

    private final KvRequests requests =
            new KvRequests(
                    new KeyspaceResolver(
                            _ -> {},
                            new GrpcErrors(TestPeers.directory()),
                            _ -> none(),
                            () -> Directory.EMPTY),
                    new ResponseHeaders(SELF));

    private static Optional<io.quorate.core.command.Keyspace> none() {
        return Optional.empty();
    }

    @Test
    void numbersOverTheirBoundsAreInvalidInNumberedWritesToo() {
        var numbered =
                RequestContext.newBuilder().setClientId(1).setSequence(1).setLowestUnanswered(1);
        assertInvalid(put(numbered).setLease(OVER));
        assertInvalid(put(numbered).setTtlMs(OVER));
        assertInvalid(put(numbered).setKey(ByteString.EMPTY));
        assertInvalid(put(numbered.setFence(fence().setCreateRevision(OVER))));
        assertInvalid(put(numbered.setFence(fence().setCreateRevision(0))));
        assertInvalid(put(numbered.clearFence().setSequence(OVER)));
        assertInvalid(put(numbered.setSequence(1).setLowestUnanswered(OVER)));
        assertInvalid(put(numbered.setLowestUnanswered(1).setClientId(OVER)));
    }

    @ParameterizedTest
    @CsvSource({"0, 1, OTHER_EPOCH", "2, 1, NO_LEADER"})
    void aSessionWritesOnlyInItsOwnEpoch(long ofToken, long here, ErrorReason expected) {
        var headers = new ResponseHeaders(SELF, GroupId.FIRST, () -> Directory.EMPTY, () -> here);
        var fresh = SessionTokenState.read(ByteString.EMPTY, SELF.clusterId(), GroupId.FIRST);
        var context = RequestContext.newBuilder().setLevel(ConsistencyLevel.SESSION);
        assertTrue(headers.session(context.build()).isPresent());
        context.setSessionToken(fresh.afterWrite(new Floor(here, 5)));
        assertTrue(headers.session(context.build()).isPresent());

        context.setSessionToken(fresh.afterWrite(new Floor(ofToken, 5)));
        var refusal =
                assertThrows(StatusRuntimeException.class, () -> headers.session(context.build()));
        assertEquals(expected, PipelineFailures.of(refusal).getDetail().getReason());
    }

    /** Otherwise a session would not see a write that was reported as done. */
    @Test
    void anErrorWithOutcomeDoneHasAReceipt() {
        var writes = new ServiceFixture().writes;
        var standing = new ReplicaPosition(3, new Floor(2, 17));
        var done = writes.refusal(new Rejection.ResponseNotCached(), standing);
        ErrorDetail detail = PipelineFailures.of(done).getDetail();
        assertEquals(OperationOutcome.DONE, detail.getOutcome());
        assertEquals(17, detail.getReceipt().getRevision());
        assertEquals(2, detail.getReceipt().getEpoch());
        var notDone = writes.refusal(new Rejection.UnknownLease(1), standing);
        assertEquals(false, PipelineFailures.of(notDone).getDetail().hasReceipt());
    }

    /** Two writes under one number can have the same checksum, and the state then confuses them. */
    @Test
    void theOutcomeOfAnotherKindOfWriteIsRefused() {
        var numbered =
                RequestContext.newBuilder().setClientId(1).setSequence(5).setLowestUnanswered(1);
        var refused = new Outcome.Refused(new Rejection.SequenceReused(5));
        var put = new Outcome.Put(3);
        var deleted = new Outcome.Deleted(3, 1);
        assertEquals(put, requests.put(1, put(numbered).build()).validate(put));
        assertEquals(refused, requests.put(1, put(numbered).build()).validate(deleted));
        var delete = DeleteRequest.newBuilder().setKey(KEY).setContext(numbered).build();
        assertEquals(refused, requests.delete(1, delete).validate(put));

        var onePut =
                Txn.newBuilder()
                        .addSuccess(
                                TxnOperation.newBuilder().setPut(TxnPut.newBuilder().setKey(KEY)));
        var txn =
                requests.txn(
                        1, TxnRequest.newBuilder().setTxn(onePut).setContext(numbered).build());
        assertEquals(succeeded(put), txn.validate(succeeded(put)));
        for (Outcome other : List.of(put, succeeded(), succeeded(deleted), succeeded(put, put))) {
            assertEquals(refused, txn.validate(other));
        }
    }

    private static Outcome succeeded(Outcome... results) {
        return new Outcome.Txn(3, Outcome.Branch.SUCCESS, List.of(results));
    }

    private static Fence.Builder fence() {
        return Fence.newBuilder().setKey(KEY).setKeyspace("nowhere");
    }

    private static PutRequest.Builder put(RequestContext.Builder context) {
        return PutRequest.newBuilder().setKey(KEY).setContext(context);
    }

    private void assertInvalid(PutRequest.Builder request) {
        var refused =
                assertThrows(
                        StatusRuntimeException.class,
                        () -> requests.put(1, request.build()),
                        request::toString);
        assertEquals(ErrorReason.INVALID, PipelineFailures.of(refused).getDetail().getReason());
    }
}
