package io.quorate.api.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.rpc.Code;
import com.google.rpc.Status;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.v1.DeleteResponse;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.GetResponse;
import io.quorate.v1.KeyValue;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.PutResponse;
import io.quorate.v1.RangeResponse;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.TxnResponse;
import io.quorate.v1.WatchResponse;
import io.quorate.wire.TokenText;

import java.util.Base64;

final class KeyResponses {

    static final String SESSION = "Quorate-Session";
    static final String CONTEXT = "Quorate-Context";

    private static final ErrorDetail NOT_DONE =
            ErrorDetail.newBuilder().setOutcome(OperationOutcome.NOT_DONE).build();

    static final Read<GetResponse> GET = KeyResponses::get;
    static final Write<PutResponse> PUT = KeyResponses::put;
    static final Write<DeleteResponse> DELETE = KeyResponses::delete;
    static final Write<TxnResponse> CONDITIONAL = KeyResponses::conditional;

    private KeyResponses() {}

    private static HttpHeaders describe(HttpHeaders headers, ResponseHeader header) {
        if (!header.hasQuorum()) headers.set("Quorate-Revision", header.getRevision());
        if (!header.getSessionToken().isEmpty())
            headers.set(SESSION, TokenText.encode(header.getSessionToken()));
        byte[] context = header.getQuorum().getContext().toByteArray();
        if (context.length > 0) headers.set(CONTEXT, Base64.getEncoder().encodeToString(context));
        return headers;
    }

    private static void tag(HttpHeaders headers, long modRevision) {
        if (modRevision > 0) headers.set("ETag", "\"" + modRevision + "\"");
    }

    static void refuse(HttpRefusal why, ResponseWriter out) {
        ErrorReason reason =
                switch (why.status().code()) {
                    case 429 -> ErrorReason.OVERLOADED;
                    case 503 -> ErrorReason.SHUTTING_DOWN;
                    default -> ErrorReason.ERROR_REASON_UNSPECIFIED;
                };
        ErrorDetail detail = NOT_DONE.toBuilder().setReason(reason).build();
        why.addTo(error(why.status(), why.getMessage(), detail, out));
    }

    private static HttpHeaders error(
            HttpResponseStatus status, String message, ErrorDetail detail, ResponseWriter out) {
        HttpHeaders headers = out.begin(status, ResponseWriter.JSON);
        if (status.code() == 429 || status.code() == 503)
            headers.set("Retry-After", 1 + detail.getRetryAfterMs() / 1_000);
        if (status.code() == 401) headers.set("WWW-Authenticate", "Bearer");
        error(message, detail, out);
        return headers;
    }

    private static void error(String message, ErrorDetail detail, ResponseWriter out) {
        out.text("{\"message\":").string(message).text(",\"detail\":").json(detail).text("}\n");
    }

    /**
     * Writes an error response. Status 504 means that a write may have taken effect. Every other
     * status means that it did not.
     */
    private static void fail(Status status, boolean isWrite, ResponseWriter out) {
        ErrorDetail detail = detail(status, isWrite);
        var http = HttpResponseStatus.valueOf(httpStatus(status, detail));
        error(http, status.getMessage(), detail, out);
    }

    /**
     * The HTTP status for an error. The first rule that applies decides:
     *
     * <ol>
     *   <li>504, if the request may have taken effect.
     *   <li>The status of the {@link ApiError} with the same reason and gRPC code. For TOO_LARGE
     *       the reason is enough, because quorum (leaderless) keyspaces send it with another gRPC
     *       code.
     *   <li>The status that corresponds to the gRPC code.
     * </ol>
     */
    private static int httpStatus(Status status, ErrorDetail detail) {
        if (detail.getOutcome() != OperationOutcome.NOT_DONE) return 504;
        return ApiError.of(detail.getReason())
                .filter(row -> row.code().value() == status.getCode() || row == ApiError.TOO_LARGE)
                .map(ApiError::httpStatus)
                .orElseGet(() -> httpStatus(Code.forNumber(status.getCode())));
    }

    private static int httpStatus(Code code) {
        return switch (code) {
            case INVALID_ARGUMENT, OUT_OF_RANGE, UNIMPLEMENTED -> 400;
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            case NOT_FOUND -> 404;
            case FAILED_PRECONDITION -> 409;
            case RESOURCE_EXHAUSTED -> 429;
            default -> 503;
        };
    }

    private static ErrorDetail detail(Status status, boolean isWrite) {
        if (status.getDetailsCount() > 0) return GrpcErrors.detail(status);
        return isWrite
                ? ErrorDetail.newBuilder().setOutcome(OperationOutcome.UNKNOWN).build()
                : NOT_DONE;
    }

    interface Read<A> extends HttpApi.Responder<A> {

        @Override
        default void fail(Status status, ResponseWriter out) {
            if (out.isStreaming()) out.abort();
            else KeyResponses.fail(status, false, out);
        }
    }

    /**
     * Writes a key's value as raw bytes. If the key has several concurrent values (siblings),
     * writes them as JSON.
     */
    private static void get(GetResponse found, ResponseWriter out) {
        HttpHeaders headers;
        if (found.hasKv()) {
            headers = out.begin(HttpResponseStatus.OK, "application/octet-stream");
            tag(headers, found.getKv().getModRevision());
            out.bytes(found.getKv().getValue());
        } else if (found.getSiblingsCount() > 0) {
            headers = out.begin(HttpResponseStatus.MULTIPLE_CHOICES, ResponseWriter.JSON);
            out.json(found).text("\n");
        } else {
            String why = "the key does not exist";
            headers = error(HttpResponseStatus.NOT_FOUND, why, NOT_DONE, out);
        }
        describe(headers, found.getHeader());
    }

    /** Writes the pages of a range as one JSON object. */
    static final class Pages implements Read<RangeResponse> {

        private String separator = "";

        @Override
        public void respond(RangeResponse page, ResponseWriter out) {
            if (!out.isStreaming()) {
                out.begin(HttpResponseStatus.OK, ResponseWriter.JSON);
                out.text("{\"kvs\":[");
            }
            for (KeyValue kv : page.getKvsList()) {
                out.text(separator).json(kv);
                separator = ",";
            }
            if (!page.getLast()) {
                out.stream();
                return;
            }
            ResponseHeader header = page.getHeader();
            out.text("],\"header\":").json(header);
            if (page.getMore()) out.text(",\"more\":true");
            if (page.getCount() > 0) out.text(",\"count\":\"" + page.getCount() + "\"");
            if (!header.getSessionToken().isEmpty())
                out.text(",\"session\":").string(TokenText.encode(header.getSessionToken()));
            if (!header.getRevisions().isEmpty())
                out.text(",\"token\":").string(TokenText.encode(header.getRevisions()));
            out.text("}\n");
        }
    }

    /** Writes a watch as server-sent events. */
    static final class Events implements Read<WatchResponse> {

        @Override
        public void respond(WatchResponse batch, ResponseWriter out) {
            if (!out.isStreaming()) out.begin(HttpResponseStatus.OK, "text/event-stream");
            ByteString token = batch.getHeader().getRevisions();
            String id =
                    token.isEmpty() ? Long.toString(batch.getThrough()) : TokenText.encode(token);
            out.text("id: " + id + "\ndata: ").json(batch).text("\n\n").stream();
        }

        @Override
        public void fail(Status status, ResponseWriter out) {
            if (!out.isStreaming()) {
                KeyResponses.fail(status, false, out);
                return;
            }
            error(status.getMessage(), detail(status, false), out.text("event: error\ndata: "));
            out.text("\n");
        }
    }

    interface Write<A> extends HttpApi.Responder<A> {

        @Override
        default void fail(Status status, ResponseWriter out) {
            KeyResponses.fail(status, true, out);
        }
    }

    private static void put(PutResponse done, ResponseWriter out) {
        tag(done(done, done.getHeader(), out), done.getHeader().getRevision());
    }

    private static void delete(DeleteResponse done, ResponseWriter out) {
        done(done, done.getHeader(), out);
    }

    /**
     * Responds to a conditional write. If the condition held, the response is the same as for a
     * plain put or delete. Otherwise the status is 412 (Precondition Failed).
     */
    private static void conditional(TxnResponse txn, ResponseWriter out) {
        ResponseHeader header = txn.getHeader();
        if (!txn.getResult().getSucceeded()) {
            String why = "the key is not as the condition says; not done";
            describe(error(HttpResponseStatus.PRECONDITION_FAILED, why, NOT_DONE, out), header);
        } else if (txn.getResult().getResults(0).hasPut()) {
            put(PutResponse.newBuilder().setHeader(header).build(), out);
        } else {
            long deleted = txn.getResult().getResults(0).getDelete().getDeleted();
            delete(DeleteResponse.newBuilder().setHeader(header).setDeleted(deleted).build(), out);
        }
    }

    private static HttpHeaders done(Message response, ResponseHeader header, ResponseWriter out) {
        HttpHeaders headers = out.begin(HttpResponseStatus.OK, ResponseWriter.JSON);
        out.json(response).text("\n");
        return describe(headers, header);
    }
}
