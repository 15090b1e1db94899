package io.quorate.fake;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.StreamObserver;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.SignInRequest;
import io.quorate.v1.SignInResponse;
import io.quorate.wire.AuthorizationHeader;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** The one user of a {@link FakeCluster}, who may do everything. Users are off at first. */
public final class FakeUsers implements ServerInterceptor {

    public static final String USER = "alice";
    public static final String PASSWORD = "correct horse";
    public static final String API_KEY = "key-of-alice";

    public volatile boolean areOn;

    /** Whether calls without a credential are served while users are on. */
    public volatile boolean servesAnonymous;

    public volatile String password = PASSWORD;
    public volatile Duration ttl = Duration.ofHours(1);

    /** Whether sign-ins get no response. */
    public volatile boolean isSignInSilent;

    /** The next sign-ins each fail for one of these reasons. */
    public final Queue<ErrorReason> signInFailures = new ConcurrentLinkedQueue<>();

    /** So many calls and streams are refused, as if a sign-out came just before each. */
    public final AtomicInteger refusesNext = new AtomicInteger();

    /** The reason with which a call is refused for its credential. */
    public volatile ErrorReason refusesWith = ErrorReason.UNAUTHENTICATED;

    public final AtomicInteger signIns = new AtomicInteger();

    /** How many calls and streams were refused for their credential. */
    public final AtomicInteger refusals = new AtomicInteger();

    /** The token or key of the last call that was let in; empty for anonymous. */
    public volatile String lastSecret = "";

    private final FakeCluster cluster;
    private final Set<String> tokens = ConcurrentHashMap.newKeySet();
    private final Set<OpenCall<?, ?>> open = ConcurrentHashMap.newKeySet();

    FakeUsers(FakeCluster cluster) {
        this.cluster = cluster;
    }

    /** Ends all tokens and open streams. */
    public void signOut() {
        synchronized (cluster) {
            tokens.clear();
            List.copyOf(open).forEach(this::refuse);
        }
    }

    AuthGrpc.AuthImplBase service(FakeMember member) {
        return new AuthGrpc.AuthImplBase() {
            @Override
            public void signIn(SignInRequest request, StreamObserver<SignInResponse> response) {
                String token = "token-" + signIns.incrementAndGet();
                if (isSignInSilent) return;
                Optional<ErrorReason> why = whyNotSignedIn(request);
                if (why.isPresent()) {
                    response.onError(refusal(why.get()));
                    return;
                }
                tokens.add(token);
                response.onNext(
                        SignInResponse.newBuilder()
                                .setHeader(member.header(cluster.revision.get()))
                                .setToken(token)
                                .setTtlMs(ttl.toMillis())
                                .build());
                response.onCompleted();
            }
        };
    }

    private Optional<ErrorReason> whyNotSignedIn(SignInRequest request) {
        if (!areOn) return Optional.of(ErrorReason.USERS_OFF);
        boolean isRight = request.getUser().equals(USER) && request.getPassword().equals(password);
        return isRight
                ? Optional.ofNullable(signInFailures.poll())
                : Optional.of(ErrorReason.UNAUTHENTICATED);
    }

    private static StatusException refusal(ErrorReason reason) {
        var none = ResponseHeader.getDefaultInstance();
        return FakeRefusal.of(none, reason, OperationOutcome.NOT_DONE, "", "", 0);
    }

    private void refuse(ServerCall<?, ?> call) {
        StatusException refused = refusal(refusesWith);
        call.close(refused.getStatus(), refused.getTrailers());
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        boolean isSignIn = call.getMethodDescriptor().equals(AuthGrpc.getSignInMethod());
        if (!areOn || isSignIn) return next.startCall(call, headers);
        String secret =
                Optional.ofNullable(headers.get(AuthorizationHeader.KEY))
                        .flatMap(AuthorizationHeader::secret)
                        .orElse("");
        boolean isValid =
                secret.isEmpty()
                        ? servesAnonymous
                        : secret.equals(API_KEY) || tokens.contains(secret);
        if (!isValid || refusesNext.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
            refusals.incrementAndGet();
            refuse(call);
            return new ServerCall.Listener<>() {};
        }
        lastSecret = secret;
        var begun = new OpenCall<>(call);
        if (call.getMethodDescriptor().getType().serverSendsOneMessage())
            return next.startCall(call, headers);
        open.add(begun);
        return new SimpleForwardingServerCallListener<>(next.startCall(begun, headers)) {
            @Override
            public void onMessage(Q message) {
                synchronized (cluster) {
                    if (open.contains(begun)) super.onMessage(message);
                }
            }
        };
    }

    /** A stream that another thread may end between two of its requests. */
    private final class OpenCall<Q, R> extends SimpleForwardingServerCall<Q, R> {

        OpenCall(ServerCall<Q, R> call) {
            super(call);
        }

        @Override
        public void sendHeaders(Metadata headers) {
            synchronized (cluster) {
                if (open.contains(this)) super.sendHeaders(headers);
            }
        }

        @Override
        public void sendMessage(R message) {
            synchronized (cluster) {
                if (open.contains(this)) super.sendMessage(message);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            synchronized (cluster) {
                if (open.remove(this)) super.close(status, trailers);
            }
        }
    }
}
