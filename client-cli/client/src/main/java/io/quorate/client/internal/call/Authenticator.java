package io.quorate.client.internal.call;

import io.grpc.Metadata;
import io.quorate.client.core.CallMachine;
import io.quorate.client.core.Failure;
import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;
import io.quorate.client.internal.Log;
import io.quorate.client.internal.net.ClientSettings.Login;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.SignInRequest;
import io.quorate.v1.SignInResponse;
import io.quorate.wire.AuthorizationHeader;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Holds the credential that a client sends with all calls, to all members. Given a password, it
 * signs in when a call needs a token, with at most one sign-in in flight. Meanwhile the call backs
 * off and retries, as when there is no leader. Owned by the event loop, except {@link #token()}.
 */
public final class Authenticator {

    /**
     * The timeout of a sign-in. A slow sign-in continues after the call that started it has timed
     * out, so that the next call has a token.
     */
    private static final long SIGN_IN_NANOS = TimeUnit.SECONDS.toNanos(30);

    /**
     * How long a failed sign-in is cached. This is longer than a call's backoff, so that the call
     * does not resend a wrong password at every retry.
     */
    private static final long FAILURE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * How often an active client with a password checks whether authentication is still disabled.
     * Without this check it would stay anonymous after authentication is enabled, and an operator
     * could never safely revoke the permissions of {@code anonymous}.
     */
    private static final long USERS_OFF_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The last 1/20 of a token's lifetime is left unused, to allow for clock drift. */
    private static final int UNUSED_FRACTION = 20;

    private static final long NEVER_NANOS = Long.MAX_VALUE;

    /** The credential that an attempt carries: a token, an API key or nothing. */
    public static final class Bearer {

        static final Bearer NONE = new Bearer(Optional.empty(), 0, NEVER_NANOS, NEVER_NANOS);

        private final Optional<String> header;
        private final long sinceNanos;
        private final long renewAfterNanos;
        private final long lifeNanos;

        private Bearer(
                Optional<String> secret, long sinceNanos, long renewAfterNanos, long lifeNanos) {
            this.header = secret.map(AuthorizationHeader::text);
            this.sinceNanos = sinceNanos;
            this.renewAfterNanos = renewAfterNanos;
            this.lifeNanos = lifeNanos;
        }

        /**
         * Whether both credentials send the same header. Identity is not enough: while
         * authentication is disabled, each sign-in creates a new object with the same empty header.
         */
        boolean isSameAs(Bearer other) {
            return header.equals(other.header);
        }

        public Metadata addTo(Metadata headers) {
            if (header.isPresent()) headers.put(AuthorizationHeader.KEY, header.get());
            return headers;
        }
    }

    private final ClientContext core;
    private final Optional<Login> password;
    private final Optional<TokenFile> tokenFile;
    private volatile Optional<Bearer> bearer;
    private Optional<CallMachine> signIn = Optional.empty();
    private Optional<Failure> failure = Optional.empty();
    private long failedNanos;

    /** Reuses {@code token}, if given, which another client obtained with the same password. */
    Authenticator(ClientContext core, Optional<Login> credentials, Optional<Bearer> token) {
        this.core = core;
        this.password = credentials.filter(given -> given.user().isPresent());
        this.tokenFile = credentials.flatMap(Login::tokenFile).map(TokenFile::new);
        Optional<String> key = credentials.map(Login::secret);
        this.bearer =
                password.isPresent()
                        ? token
                        : Optional.of(new Bearer(key, 0, NEVER_NANOS, NEVER_NANOS));
    }

    /** The token of the last sign-in, unless it was refused. May be called from any thread. */
    public Optional<Bearer> token() {
        return bearer.filter(held -> password.isPresent() && held.header.isPresent());
    }

    /** The credential for a new attempt. If there is none, {@link #whyNone} says why. */
    public Optional<Bearer> bearer(long nowNanos) {
        if (tokenFile.isPresent()) {
            Optional<String> token = tokenFile.get().readIfDue(nowNanos);
            if (token.isPresent())
                bearer = Optional.of(new Bearer(token, 0, NEVER_NANOS, NEVER_NANOS));
        }
        if (password.isEmpty()) return bearer;
        if (bearer.isPresent() && nowNanos - bearer.get().sinceNanos >= bearer.get().lifeNanos)
            bearer = Optional.empty();
        boolean isFresh =
                bearer.isPresent()
                        && nowNanos - bearer.get().sinceNanos < bearer.get().renewAfterNanos;
        boolean hasJustFailed = failure.isPresent() && nowNanos - failedNanos < FAILURE_NANOS;
        if (!isFresh && !hasJustFailed && signIn.isEmpty()) signIn(password.get(), nowNanos);
        return bearer;
    }

    /**
     * Why the client has no auth token yet. Unless the cause is transient, calls that need a token
     * fail with this error.
     */
    public Failure whyNone() {
        Failure why = signIn.map(CallMachine::failureSoFar).orElseGet(failure::orElseThrow);
        String facts = why.message().isEmpty() ? "no answer in time" : why.message();
        return new Failure(Outcome.NOT_DONE, why.reason(), "signing in: " + facts, why.leader());
    }

    /** Drops the token if a member rejected it, unless it has already been replaced. */
    public void refused(Bearer used, Reason reason) {
        if (reason == Reason.UNAUTHENTICATED && bearer.filter(used::isSameAs).isPresent())
            forgetToken();
    }

    /** Makes the next call sign in again, or read the token's file. */
    public void forgetToken() {
        tokenFile.ifPresent(TokenFile::expire);
        if (password.isPresent()) bearer = Optional.empty();
    }

    private void signIn(Login with, long nowNanos) {
        var request =
                SignInRequest.newBuilder()
                        .setUser(with.user().orElseThrow())
                        .setPassword(with.secret())
                        .build();
        var machine = CallMachine.signIn(core.routing, nowNanos + SIGN_IN_NANOS);
        signIn = Optional.of(machine);
        var handler =
                ResponseHandler.of(SignInResponse::getHeader, this::signedIn, this::signInFailed);
        var call =
                new UnaryCall<>(
                        core.routes.first, AuthGrpc.getSignInMethod(), request, machine, handler);
        // Start the sign-in in a later task. The call that needs the token is in the middle of a
        // state machine step, and a sign-in that ended at once would re-enter that machine.
        core.loop.executeLater(call.asBackground().withoutCredential().timed());
    }

    private void signedIn(SignInResponse response) {
        long ttlNanos = TimeUnit.MILLISECONDS.toNanos(response.getTtlMs());
        long lifeNanos = ttlNanos - ttlNanos / UNUSED_FRACTION;
        var secret = Optional.of(response.getToken());
        use(new Bearer(secret, System.nanoTime(), ttlNanos / 2, lifeNanos));
    }

    private void use(Bearer token) {
        signIn = Optional.empty();
        failure = Optional.empty();
        bearer = Optional.of(token);
        core.routes.first.wakeWaiting();
    }

    /**
     * Handles a failed sign-in. If authentication is disabled or unsupported, the client continues
     * anonymously. After any other failure, a client that was already anonymous stays anonymous
     * until a member rejects its calls. The reason is that the client's user may not exist yet: an
     * operator can add users only after enabling authentication.
     */
    private void signInFailed(Failure why) {
        long nowNanos = System.nanoTime();
        boolean areUsersOff =
                why.reason() == Reason.USERS_OFF || why.reason() == Reason.UNSUPPORTED;
        if (areUsersOff || bearer.filter(last -> last.header.isEmpty()).isPresent()) {
            if (!areUsersOff && !core.isClosed())
                Log.warn(
                        "The client cannot sign in, and goes on as anonymous: "
                                + Failures.describe(why));
            use(new Bearer(Optional.empty(), nowNanos, USERS_OFF_NANOS, NEVER_NANOS));
            return;
        }
        signIn = Optional.empty();
        failure = Optional.of(why);
        failedNanos = nowNanos;
    }
}
