package io.quorate.api.ring;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;
import io.quorate.call.SessionTokenState;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.RingCallback;
import io.quorate.transport.Payloads;
import io.quorate.transport.Responses;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.QuorumReceipt;
import io.quorate.v1.ReadRepair;
import io.quorate.v1.ResponseHeader;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Consumer;

/** Passes calls to a quorum keyspace, and turns the replies into headers and gRPC statuses. */
public record RingResponses(ServedRing ring, ResponseHeaders headers, GrpcErrors failures) {

    /**
     * The size limit for attaching a receipt to an error. A receipt tells the client which replicas
     * took part in a request. A larger receipt is left out, because errors travel in gRPC headers,
     * which hold only 8 KiB.
     */
    private static final int RECEIPT_BYTES_MAX = 2 << 10;

    /**
     * Submits a request to the quorum keyspace. If the request fails, ends the client's call with
     * the error.
     *
     * @param releaseMemory runs when the request ends, whether it succeeded or failed
     */
    <R extends RingReply> void submit(
            RingRequest call,
            Class<R> success,
            StreamObserver<?> client,
            Runnable releaseMemory,
            Consumer<R> then) {
        var callback =
                new RingCallback() {
                    @Override
                    public void replied(RingReply reply) {
                        releaseMemory.run();
                        switch (reply) {
                            case RingReply.Done _, RingReply.Found _, RingReply.Compared _ ->
                                    then.accept(success.cast(reply));
                            case RingReply.Unknown unknown ->
                                    Responses.fail(client, status(unknown));
                            case RingReply.Refused refused ->
                                    Responses.fail(client, status(refused));
                        }
                    }

                    @Override
                    public void failed(Failure failure) {
                        releaseMemory.run();
                        Responses.fail(client, failures.of(failure));
                    }
                };
        ring.mailboxes().post(ring.id(), new ReplicaInput.RingCall(call, callback));
    }

    /**
     * The basic response header of a quorum keyspace. It holds the cluster id, the node id, the id
     * of the keyspace's replica group, and the epoch. The epoch rises at each restore or failover.
     * The header has no term or revision, because a quorum keyspace is leaderless.
     */
    ResponseHeader.Builder header() {
        return headers.ofEpoch(ring.epoch());
    }

    ResponseHeader ofWrite(RingRequestOptions options, RingReply.Done done) {
        return header(options, done.session()).setQuorum(receipt(done.receipt())).build();
    }

    /**
     * The response header for a delete. Its {@link QuorumReceipt} lists the replicas that stored
     * the delete.
     *
     * <p>A delete removes only the writes that it has seen. So a concurrent increment of a counter,
     * or a concurrent addition to a set, survives. For a counter or a set, the {@code values} field
     * of the {@code QuorumReceipt} is 1 if any write survived at the coordinator, and otherwise 0.
     */
    ResponseHeader ofDelete(RingRequestOptions options, RingReply.Done done) {
        var receipt = receipt(done.receipt()).toBuilder();
        if (holdsDataType()) receipt.setValues(Math.min(1, done.receipt().siblings()));
        return header(options, done.session()).setQuorum(receipt).build();
    }

    ResponseHeader ofGet(RingRequestOptions options, RingReply.Found found) {
        RingReply.Item item = found.items().getFirst();
        var receipt =
                receipt(found)
                        .setContext(Payloads.toWire(item.context()))
                        .setValues(item.values().size());
        if (options.terms().needsContext() && !holdsDataType())
            for (Sibling value : item.values())
                receipt.addWrites(ring.ring().get().name(value.dot()));
        return header(options, found.session()).setQuorum(receipt).build();
    }

    private boolean holdsDataType() {
        return ring.ring().get().settings().conflict().isDataType();
    }

    /**
     * The response header for the first step of a two-step delete. This step deletes nothing; it
     * only returns the key's causal context, a token that identifies the values to delete. The
     * client sees that the header reports no write, and repeats the delete with that context.
     */
    ResponseHeader ofContext(RingReply.Found found) {
        var receipt =
                receipt(found).setContext(Payloads.toWire(found.items().getFirst().context()));
        return header().setQuorum(receipt).build();
    }

    ResponseHeader ofPage(RingRequestOptions options, RingReply.Found found) {
        return header(options, found.session()).setQuorum(receipt(found)).build();
    }

    private ResponseHeader.Builder header(RingRequestOptions options, RingSession session) {
        var header = header();
        if (options.token().isEmpty()) return header;
        SessionTokenState token = options.token().get();
        return header.setLevel(ConsistencyLevel.SESSION)
                .addAllGuarantees(new LinkedHashSet<>(options.context().getGuaranteesList()))
                .setSessionToken(token.withRing(ring.epoch(), RingSessionCodec.floor(session)));
    }

    private QuorumReceipt receipt(RingReply.Receipt write) {
        var receipt =
                QuorumReceipt.newBuilder()
                        .addAllReplicas(names(write.replicas()))
                        .addAllHints(names(write.hints()))
                        .addWrites(ring.ring().get().name(write.dot()));
        // For a counter or a set, do not return the causal context (the token that identifies the
        // writes a client has seen). A delete with that context would remove only part of the
        // counter or set.
        if (!holdsDataType())
            receipt.setContext(Payloads.toWire(write.context())).setValues(write.siblings());
        return receipt.build();
    }

    private QuorumReceipt.Builder receipt(RingReply.Found read) {
        var receipt = QuorumReceipt.newBuilder().addAllReplicas(names(read.responders()));
        for (RingReply.Repaired repair : read.repairs()) {
            receipt.addRepairs(
                    ReadRepair.newBuilder()
                            .setReplica(repair.replica().name())
                            .setKey(Payloads.toWire(repair.key()))
                            .addAllLacked(named(repair.lacked()))
                            .addAllOutdated(named(repair.outdated())));
        }
        return receipt;
    }

    static List<String> names(List<NodeId> nodes) {
        List<String> names = new ArrayList<>(nodes.size());
        for (NodeId node : nodes) names.add(node.name());
        Collections.sort(names);
        return names;
    }

    private List<String> named(List<Dot> dots) {
        return dots.stream().map(ring.ring().get()::name).toList();
    }

    private StatusRuntimeException status(RingReply.Unknown unknown) {
        var detail = ApiError.TOO_FEW_REPLICAS.detail().setOutcome(OperationOutcome.UNKNOWN);
        unknown.receipt()
                .map(this::receipt)
                .filter(receipt -> receipt.getSerializedSize() <= RECEIPT_BYTES_MAX)
                .ifPresent(receipt -> detail.setReceipt(header().setQuorum(receipt)));
        return GrpcErrors.status(
                ApiError.TOO_FEW_REPLICAS.code(), "outcome unknown: " + unknown.why(), detail);
    }

    /**
     * The gRPC error for a request that a quorum keyspace refused. The errors differ from those of
     * a consensus group in two ways: every UNAVAILABLE error carries a retry delay, and TOO_LARGE
     * maps to RESOURCE_EXHAUSTED.
     */
    private static StatusRuntimeException status(RingReply.Refused refused) {
        ApiError error = ApiError.valueOf(refused.reason().name());
        Code code = error == ApiError.TOO_LARGE ? Code.RESOURCE_EXHAUSTED : error.code();
        var detail = error.detail();
        if (code == Code.UNAVAILABLE) detail.setRetryAfterMs(GrpcErrors.RETRY_AFTER_MS);
        return GrpcErrors.status(code, refused.why() + "; not done", detail);
    }
}
