package io.quorate.fake;

import com.google.protobuf.Any;

import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.protobuf.StatusProto;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.LeaderHint;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.ResponseHeader;

/** How members refuse: a status with the protocol's detail. */
final class FakeRefusal {

    private FakeRefusal() {}

    /** Of a request that is meant for another cluster than this. */
    static StatusException wrongCluster(long clusterId) {
        var receipt = ResponseHeader.newBuilder().setClusterId(clusterId).build();
        return of(receipt, ErrorReason.WRONG_CLUSTER, OperationOutcome.NOT_DONE, "", "", 0);
    }

    /**
     * @param receipt of the member that refuses; sent if the operation was done
     */
    static StatusException of(
            ResponseHeader receipt,
            ErrorReason reason,
            OperationOutcome outcome,
            String node,
            String address,
            long retryMs) {
        var detail =
                ErrorDetail.newBuilder()
                        .setReason(reason)
                        .setOutcome(outcome)
                        .setRetryAfterMs(retryMs)
                        .setLeader(
                                LeaderHint.newBuilder()
                                        .setNode(node)
                                        .setClientAddress(address)
                                        .setClusterId(receipt.getClusterId()));
        if (outcome == OperationOutcome.DONE) detail.setReceipt(receipt);
        return StatusProto.toStatusException(
                com.google.rpc.Status.newBuilder()
                        .setCode(Status.Code.UNAVAILABLE.value())
                        .setMessage("refused: " + reason)
                        .addDetails(Any.pack(detail.build()))
                        .build());
    }
}
