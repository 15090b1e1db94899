package io.quorate.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.quorate.adapter.tls.Await;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.CreateKeyspaceRequest;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.GetRequest;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RequestContext;
import io.quorate.v1.Right;
import io.quorate.v1.RoleGrant;
import io.quorate.v1.SignInRequest;
import io.quorate.wire.AuthorizationHeader;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Builds requests for whole nodes, sends them with plain gRPC, and checks their refusals. */
public final class GrpcCalls {

    private static final Set<ErrorReason> TRANSIENT =
            EnumSet.of(
                    ErrorReason.NO_LEADER,
                    ErrorReason.NOT_LEADER,
                    ErrorReason.NOT_CONFIRMED,
                    ErrorReason.CHANGE_IN_PROGRESS,
                    ErrorReason.TOO_FEW_REPLICAS);

    /** A call that may be refused. */
    public interface Call<T> {
        T make() throws Exception;
    }

    private GrpcCalls() {}

    public static Channel with(Channel channel, String header, Object value) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER), value.toString());
        return ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** Adds an API key or a token to each call. */
    public static Channel withSecret(Channel channel, String secret) {
        return with(channel, "authorization", AuthorizationHeader.text(secret));
    }

    public static CreateKeyspaceRequest.Builder keyspace(String name) {
        return CreateKeyspaceRequest.newBuilder().setName(name);
    }

    public static String signIn(Channel member, String user, String password)
            throws StatusException {
        return AuthGrpc.newBlockingV2Stub(member)
                .signIn(SignInRequest.newBuilder().setUser(user).setPassword(password).build())
                .getToken();
    }

    /** Sends the headers of a call at once. gRPC would keep those of a unary one until its end. */
    public static <Q, A> BlockingClientCall<Q, A> begin(
            Channel channel, MethodDescriptor<Q, A> method) {
        return begin(channel, method, CallOptions.DEFAULT);
    }

    private static <Q, A> BlockingClientCall<Q, A> begin(
            Channel channel, MethodDescriptor<Q, A> method, CallOptions options) {
        var stream = method.toBuilder().setType(MethodDescriptor.MethodType.BIDI_STREAMING).build();
        return ClientCalls.blockingBidiStreamingCall(channel, stream, options);
    }

    /** Sends the only request of a call of any method. The caller reads the responses. */
    public static <Q, A> BlockingClientCall<Q, A> send(
            Channel channel, MethodDescriptor<Q, A> method, Message request, CallOptions options)
            throws StatusException, InterruptedException {
        var call = begin(channel, method, options);
        var marshaller = (PrototypeMarshaller<Q>) method.getRequestMarshaller();
        call.write(marshaller.getMessageClass().cast(request));
        call.halfClose();
        return call;
    }

    public static Message emptyRequest(MethodDescriptor<?, ?> method) {
        return (Message)
                ((PrototypeMarshaller<?>) method.getRequestMarshaller()).getMessagePrototype();
    }

    /** A right without limits. */
    public static RoleGrant right(Right right) {
        boolean isOfKeys = right.getNumber() <= Right.RIGHT_LOCK_VALUE;
        return RoleGrant.newBuilder().setRight(right).setKeyspace(isOfKeys ? "*" : "").build();
    }

    public static RoleGrant onKey(Right right, String keyspace, String key) {
        return RoleGrant.newBuilder()
                .setRight(right)
                .setKeyspace(keyspace)
                .setStart(bytes(key))
                .setEnd(bytes(key + "\0"))
                .build();
    }

    public static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    public static RequestContext.Builder in(String keyspace) {
        return RequestContext.newBuilder().setKeyspace(keyspace);
    }

    public static PutRequest.Builder put(String keyspace, String key) {
        return PutRequest.newBuilder()
                .setContext(in(keyspace))
                .setKey(bytes(key))
                .setValue(bytes("value"));
    }

    public static GetRequest.Builder get(String keyspace, String key) {
        return GetRequest.newBuilder().setContext(in(keyspace)).setKey(bytes(key));
    }

    /** Repeats a call while the cluster has no leader for it. */
    public static <T> T done(Call<T> call) throws Exception {
        List<T> result = new ArrayList<>();
        Await.until(
                "the call is answered",
                () -> {
                    try {
                        return result.add(call.make());
                    } catch (StatusException refused) {
                        if (TRANSIENT.contains(detail(refused).getReason())) return false;
                        throw refused;
                    }
                });
        return result.getFirst();
    }

    /** The refusal of a call, after those that are transient. */
    public static StatusException refusal(Call<?> call) {
        return assertThrows(StatusException.class, () -> done(call));
    }

    /** Why a call is refused; unspecified if it is not. */
    public static ErrorReason reason(Call<?> call) throws Exception {
        try {
            done(call);
            return ErrorReason.ERROR_REASON_UNSPECIFIED;
        } catch (StatusException refused) {
            return detail(refused).getReason();
        }
    }

    public static void assertDenied(Call<?> call) {
        assertRefused(Status.Code.PERMISSION_DENIED, ErrorReason.PERMISSION_DENIED, call);
    }

    public static void assertUnauthenticated(Call<?> call) {
        assertRefused(Status.Code.UNAUTHENTICATED, ErrorReason.UNAUTHENTICATED, call);
    }

    public static void assertRefused(Status.Code code, ErrorReason reason, Call<?> call) {
        StatusException refusal = refusal(call);
        assertEquals(code, refusal.getStatus().getCode(), refusal::toString);
        assertEquals(
                ErrorDetail.newBuilder()
                        .setReason(reason)
                        .setOutcome(OperationOutcome.NOT_DONE)
                        .build(),
                detail(refusal));
    }

    public static ErrorDetail detail(StatusException refusal) {
        com.google.rpc.Status status = StatusProto.fromThrowable(refusal);
        if (status == null) throw new AssertionError("a refusal without details", refusal);
        try {
            return status.getDetails(0).unpack(ErrorDetail.class);
        } catch (InvalidProtocolBufferException malformed) {
            throw new AssertionError(malformed);
        }
    }
}
