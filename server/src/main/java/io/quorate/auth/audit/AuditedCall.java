package io.quorate.auth.audit;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineResponse;
import io.quorate.v1.PipelineResult;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * Writes the audit lines of one call. A call gets one line at its first response, or at its end if
 * it has no response. A stream that fails after its first response gets a second line. A pipeline
 * (the streaming RPC that carries batches of operations) gets a line for each operation.
 *
 * <p>Runs on the event loop, but services may respond from any thread.
 */
public final class AuditedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

    /** Identifies the caller for the audit log. Called on the event loop. */
    public interface Origin {

        /** Called with each request, because a sign-in names its user only in the request. */
        void requested(Object request);

        /** Adds the fields that say who calls, and from where. */
        AuditLine addTo(AuditLine line);
    }

    private static final String OK = "OK";

    /**
     * The outcome to log if the client left before the result was known. A write with this outcome
     * may still take effect.
     */
    private static final String CANCELLED = "CANCELLED";

    private record Operation(String call, String subject) {

        int heapBytes() {
            return 96 + subject.length();
        }
    }

    private final AuditLog log;
    private final Origin origin;
    private final String name;

    /**
     * The unanswered operations of a pipeline (the streaming RPC that carries batches of
     * operations), in the order in which their results will arrive.
     */
    private final Queue<Operation> pending = new ArrayDeque<>();

    /**
     * The number of unanswered operations that were left out of {@code pending} because the audit
     * log had reached its memory limit. These operations get no audit line. Their results arrive
     * after the results of all operations in {@code pending}.
     */
    private int untracked;

    /**
     * The keyspace, keys or other objects that the call's request refers to, as JSON fields; empty
     * until a request is read.
     */
    private String subject = "";

    private boolean hasLine;
    private boolean isEnded;
    private volatile boolean hasResponded;

    public AuditedCall(AuditLog log, ServerCall<Q, A> call, Origin origin) {
        super(call);
        this.log = log;
        this.origin = origin;
        String method = call.getMethodDescriptor().getFullMethodName();
        this.name = method.substring(method.lastIndexOf('.') + 1).replace('/', '.');
    }

    /** Wraps the call's listener, to record its requests and its end. */
    public ServerCall.Listener<Q> listener(ServerCall.Listener<Q> next) {
        return new SimpleForwardingServerCallListener<>(next) {
            @Override
            public void onMessage(Q request) {
                requested(request);
                super.onMessage(request);
            }

            @Override
            public void onCancel() {
                log.onLoop(() -> end(CANCELLED));
                super.onCancel();
            }

            @Override
            public void onComplete() {
                // If a request is too long or malformed, gRPC ends the call by itself, and no audit
                // line has been written yet. Write the line now in that case.
                log.onLoop(() -> end(CANCELLED));
                super.onComplete();
            }
        };
    }

    private void requested(Q request) {
        if (isEnded) return;
        origin.requested(request);
        if (request instanceof PipelineRequest batch)
            batch.getOperationsList().forEach(this::await);
        else if (!hasLine && subject.isEmpty()) subject = SubjectWriter.subjectOf(request);
    }

    private void await(PipelineOperation sent) {
        if (untracked == 0) {
            Operation operation = operation(sent);
            if (log.reserve(operation.heapBytes())) {
                pending.add(operation);
                return;
            }
        }
        untracked++;
    }

    private Operation operation(PipelineOperation sent) {
        return switch (sent.getOperationCase()) {
            case PUT -> new Operation("Kv.Put", SubjectWriter.subjectOf(sent.getPut()));
            case DELETE -> new Operation("Kv.Delete", SubjectWriter.subjectOf(sent.getDelete()));
            case TXN -> new Operation("Kv.Txn", SubjectWriter.subjectOf(sent.getTxn()));
            case GET -> new Operation("Kv.Get", SubjectWriter.subjectOf(sent.getGet()));
            case OPERATION_NOT_SET -> new Operation(name, "");
        };
    }

    @Override
    public void sendMessage(A response) {
        if (response instanceof PipelineResponse batch) {
            List<String> outcomes =
                    batch.getResultsList().stream().map(AuditedCall::outcome).toList();
            log.onLoop(() -> outcomes.forEach(this::endOperation));
        } else if (!hasResponded) {
            hasResponded = true;
            log.onLoop(() -> {
                if (!isEnded) write(name, subject, OK);
            });
        }
        super.sendMessage(response);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        String outcome = outcome(status, trailers);
        log.onLoop(() -> end(outcome));
        super.close(status, trailers);
    }

    private void endOperation(String outcome) {
        Operation operation = pending.poll();
        if (operation != null) {
            log.release(operation.heapBytes());
            write(operation.call(), operation.subject(), outcome);
        } else if (untracked > 0) {
            untracked--;
            log.file().lose(1);
        }
    }

    private void end(String outcome) {
        if (isEnded) return;
        isEnded = true;
        boolean isFailure = !outcome.equals(OK) && !outcome.equals(CANCELLED);
        if (pending.isEmpty() && (isFailure || !hasLine)) write(name, subject, outcome);
        while (!pending.isEmpty()) endOperation(outcome);
        if (untracked > 0) log.file().lose(untracked);
        untracked = 0;
    }

    private void write(String call, String named, String outcome) {
        hasLine = true;
        AuditLine line = origin.addTo(new AuditLine());
        log.file().add(line.text("call", call).subject(named).text("outcome", outcome));
    }

    private static String outcome(PipelineResult result) {
        return result.hasFailure() ? result.getFailure().getDetail().getReason().name() : OK;
    }

    /**
     * The outcome to log: the error reason that the client gets, or else the gRPC code. Never the
     * error message, which may quote the request.
     */
    private static String outcome(Status status, Metadata trailers) {
        if (status.isOk()) return OK;
        try {
            for (Any detail :
                    StatusProto.fromStatusAndTrailers(status, trailers).getDetailsList()) {
                if (!detail.is(ErrorDetail.class)) continue;
                ErrorReason reason = detail.unpack(ErrorDetail.class).getReason();
                if (reason != ErrorReason.UNRECOGNIZED) return reason.name();
            }
        } catch (InvalidProtocolBufferException | IllegalArgumentException unreadable) {
            return status.getCode().name();
        }
        return status.getCode().name();
    }
}
