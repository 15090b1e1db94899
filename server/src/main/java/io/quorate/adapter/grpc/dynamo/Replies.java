package io.quorate.adapter.grpc.dynamo;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.call.Headers;
import io.quorate.adapter.grpc.transport.Answers;
import io.quorate.adapter.grpc.transport.Payloads;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Reply;
import io.quorate.core.dynamo.Session;
import io.quorate.replica.Arrival;
import io.quorate.replica.Failure;
import io.quorate.replica.RingAnswer;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.QuorumReceipt;
import io.quorate.v1.ReadRepair;
import io.quorate.v1.ResponseHeader;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Consumer;

/** Passes calls to a ring, and turns its replies into headers and statuses. */
final class Replies {

    /** A status travels in headers, which have only 8 KiB. */
    private static final int RECEIPT_BYTES_MAX = 2 << 10;

    private final ServedRing ring;
    private final Headers headers;
    private final Failures failures;

    Replies(ServedRing ring, Headers headers, Failures failures) {
        this.ring = ring;
        this.headers = headers;
        this.failures = failures;
    }

    /**
     * Submits a request to the ring. If that fails, this ends the client's call.
     *
     * @param over releases the call's memory, whatever the reply is
     */
    <R extends Reply> void ask(
            Call call,
            Class<R> success,
            StreamObserver<?> client,
            Runnable over,
            Consumer<R> then) {
        var answer =
                new RingAnswer() {
                    @Override
                    public void replied(Reply reply) {
                        over.run();
                        switch (reply) {
                            case Reply.Done _, Reply.Found _ -> then.accept(success.cast(reply));
                            case Reply.Unknown unknown -> Answers.fail(client, status(unknown));
                            case Reply.Refused refused -> Answers.fail(client, status(refused));
                        }
                    }

                    @Override
                    public void failed(Failure failure) {
                        over.run();
                        Answers.fail(client, failures.of(failure));
                    }
                };
        ring.mailboxes().post(ring.id(), new Arrival.RingCall(call, answer));
    }

    ResponseHeader ofWrite(Asked asked, Reply.Done done) {
        return header(asked, done.session()).setQuorum(receipt(done.receipt())).build();
    }

    ResponseHeader ofGet(Asked asked, Reply.Found found) {
        Reply.Item item = found.items().getFirst();
        var receipt =
                receipt(found)
                        .setContext(Payloads.toWire(item.context()))
                        .setValues(item.values().size())
                        .addAllWrites(named(item.values().stream().map(Sibling::dot).toList()));
        return header(asked, found.session()).setQuorum(receipt).build();
    }

    /** Names no write, by which the client knows that its delete is still to be sent. */
    ResponseHeader ofContext(Reply.Found found) {
        var receipt =
                receipt(found).setContext(Payloads.toWire(found.items().getFirst().context()));
        return headers.ofEpoch(ring.epoch()).setQuorum(receipt).build();
    }

    ResponseHeader ofPage(Asked asked, Reply.Found found) {
        return header(asked, found.session()).setQuorum(receipt(found)).build();
    }

    private ResponseHeader.Builder header(Asked asked, Session session) {
        var header = headers.ofEpoch(ring.epoch());
        if (asked.token().isEmpty()) return header;
        return header.setLevel(ConsistencyLevel.SESSION)
                .addAllGuarantees(new LinkedHashSet<>(asked.context().getGuaranteesList()))
                .setSessionToken(
                        asked.token().get().withRing(ring.epoch(), RingFloors.floor(session)));
    }

    private QuorumReceipt receipt(Reply.Receipt write) {
        return QuorumReceipt.newBuilder()
                .addAllReplicas(names(write.replicas()))
                .addAllHints(names(write.hints()))
                .setContext(Payloads.toWire(write.context()))
                .addWrites(ring.ring().get().name(write.dot()))
                .setValues(write.siblings())
                .build();
    }

    private QuorumReceipt.Builder receipt(Reply.Found read) {
        var receipt = QuorumReceipt.newBuilder().addAllReplicas(names(read.answered()));
        for (Reply.Repaired repair : read.repairs()) {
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
        return nodes.stream().map(NodeId::name).sorted().toList();
    }

    private List<String> named(List<Dot> dots) {
        return dots.stream().map(ring.ring().get()::name).toList();
    }

    private StatusRuntimeException status(Reply.Unknown unknown) {
        var detail =
                ErrorDetail.newBuilder()
                        .setReason(ErrorReason.TOO_FEW_REPLICAS)
                        .setOutcome(OperationOutcome.UNKNOWN);
        unknown.receipt()
                .map(this::receipt)
                .filter(receipt -> receipt.getSerializedSize() <= RECEIPT_BYTES_MAX)
                .ifPresent(
                        receipt ->
                                detail.setReceipt(
                                        headers.ofEpoch(ring.epoch()).setQuorum(receipt)));
        return Failures.status(Code.UNAVAILABLE, "outcome unknown: " + unknown.why(), detail);
    }

    private static StatusRuntimeException status(Reply.Refused refused) {
        Code code =
                switch (refused.reason()) {
                    case INVALID -> Code.INVALID_ARGUMENT;
                    case TOO_FEW_REPLICAS, NOT_CONFIRMED, BEHIND, SHUTTING_DOWN -> Code.UNAVAILABLE;
                    case SIBLINGS_FULL -> Code.FAILED_PRECONDITION;
                    case FUTURE_FLOOR -> Code.OUT_OF_RANGE;
                    case OVERLOADED, NO_SPACE -> Code.RESOURCE_EXHAUSTED;
                };
        var detail = Failures.notDone(ErrorReason.valueOf(refused.reason().name()));
        if (code == Code.UNAVAILABLE || refused.reason() == Reply.Reason.OVERLOADED) {
            detail.setRetryAfterMs(Failures.RETRY_AFTER_MS);
        }
        return Failures.status(code, refused.why() + "; not done", detail);
    }
}
