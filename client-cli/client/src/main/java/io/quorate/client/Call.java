package io.quorate.client;

import com.google.protobuf.MessageLite;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.client.core.CallMachine;
import io.quorate.client.core.Effect;
import io.quorate.client.core.Endpoint;
import io.quorate.client.core.Failure;
import io.quorate.client.core.Input;
import io.quorate.client.core.LeaderHint;
import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;
import io.quorate.client.core.Sent;
import io.quorate.client.internal.call.LoopTask;
import io.quorate.client.internal.call.TimerWheel;
import io.quorate.v1.KeyspaceRoute;

import java.util.List;
import java.util.Optional;

/**
 * One call with its retries. It drives a {@link CallMachine}: it runs the machine's effects over
 * gRPC and feeds the results back. Only one attempt is in flight at a time, so the call itself is
 * the gRPC listener. Runs on the client's event loop.
 *
 * @param <Q> the request message
 * @param <R> the response message
 */
abstract class Call<Q extends MessageLite, R> extends ClientCall.Listener<R>
        implements LoopTask, TimerWheel.Task, GroupContext.LeaderWaiter {

    private static final Input STARTED = new Input.Started();
    private static final Input CANCELLED = new Input.Cancelled();
    private static final Input LEADER_FOUND = new Input.LeaderFound();
    private static final Input ELAPSED_UNSENT = new Input.Elapsed(Sent.NEVER);
    private static final Input ELAPSED_SENT = new Input.Elapsed(Sent.MAYBE);
    static final Failure CLIENT_IS_CLOSED =
            new Failure(
                    Outcome.NOT_DONE, Reason.CANCELLED, "the client is closed", LeaderHint.NONE);
    static final Failure TOO_MANY_CALLS =
            new Failure(
                    Outcome.NOT_DONE,
                    Reason.OVERLOADED,
                    "this client already has its maximum of outstanding calls",
                    LeaderHint.NONE);

    private final ClientContext core;
    private final GroupContext group;
    private final MethodDescriptor<Q, R> method;
    private final Q request;
    private final CallMachine machine;
    private final Context callerContext;
    private final TimerWheel.Timer timer = new TimerWheel.Timer(this);
    private ClientCall<Q, R> attempt;
    private Link link;
    private Link.StreamWatch watch;
    private RouteCheck routeCheck;
    private Authenticator.Bearer bearer = Authenticator.Bearer.NONE;
    private long sentNanos;
    private boolean needsCredential = true;
    private boolean isBackground;
    private boolean admitted;
    private boolean sentImmediately;
    private boolean waits;

    Call(GroupContext group, MethodDescriptor<Q, R> method, Q request, CallMachine machine) {
        this.core = group.core();
        this.group = group;
        this.method = method;
        this.request = request;
        this.machine = machine;
        this.callerContext = core.callerContext();
    }

    /** Called when an attempt begins, to discard whatever earlier attempts received. */
    abstract void begun(ClientCall<Q, R> newAttempt);

    /** The request of the attempt that begins now. */
    Q request() {
        return request;
    }

    /** The connection of the attempt that begins now. */
    Link link(Endpoint to, long nowNanos) {
        return core.links(to).forCalls(nowNanos);
    }

    /** The headers of the attempt that begins now. */
    Metadata headers(long nowNanos) {
        return group.leadersHeaders(nowNanos);
    }

    /** Creates the gRPC call for an attempt whose connection is already open. */
    ClientCall<Q, R> newAttempt(Link over, Authenticator.Bearer credential, long nowNanos) {
        return over.channel().newCall(method, CallOptions.DEFAULT);
    }

    /** Whether the attempt that begins now asks for a response at once. */
    boolean wantsResponse() {
        return true;
    }

    /** Called when an attempt ends without an error. The result says whether a response came. */
    abstract Input ended();

    /** The call has ended. */
    abstract void succeeded();

    /** The call has ended. */
    abstract void failed(KvException why);

    /**
     * Marks this as a background call, which the client makes by itself, such as a sign-in. It is
     * exempt from the limit on outstanding calls, because each background job makes at most one at
     * a time.
     */
    final Call<Q, R> asBackground() {
        isBackground = true;
        return this;
    }

    /** Marks the call as needing no credential, as for a sign-in. */
    final Call<Q, R> withoutCredential() {
        needsCredential = false;
        return this;
    }

    @Override
    public final void begin() {
        core.execute(this);
    }

    @Override
    public void run() {
        if (core.isClosed()) failed(KvException.of(CLIENT_IS_CLOSED));
        else if (Requests.isTooLarge(request)) failed(Requests.tooLarge(request));
        else if (!isBackground && !core.tryAdmit()) failed(KvException.of(TOO_MANY_CALLS));
        else start();
    }

    private void start() {
        admitted = true;
        step(System.nanoTime(), STARTED);
    }

    /** Ends the call early. The caller still gets its outcome. */
    final void cancel() {
        if (admitted) step(System.nanoTime(), CANCELLED);
    }

    @Override
    public final void cancelFromOutside() {
        if (!core.isClosed()) core.execute(this::cancel);
    }

    @Override
    public final void leaderFound() {
        step(System.nanoTime(), LEADER_FOUND);
    }

    @Override
    public final void elapsed(long nowNanos) {
        step(nowNanos, sent() == Sent.NEVER ? ELAPSED_UNSENT : ELAPSED_SENT);
    }

    final void step(long nowNanos, Input input) {
        List<Effect> effects = machine.step(nowNanos, input);
        if (input instanceof Input.Refused || input instanceof Input.Broken)
            link.failed(group, sentNanos, nowNanos);
        if (machine.isEnded()) {
            core.wheel().disarm(timer);
            stopWaiting();
        } else {
            core.wheel().arm(timer, nowNanos, machine.dueNanos());
        }
        for (int i = 0; i < effects.size(); i++) carryOut(nowNanos, effects.get(i));
    }

    private void carryOut(long nowNanos, Effect effect) {
        if (effect instanceof Effect.Send send) {
            send(nowNanos, send.to());
        } else if (effect instanceof Effect.Abandon) {
            abandon();
        } else if (effect instanceof Effect.Wait) {
            group.waiting().add(this);
            waits = true;
        } else if (effect instanceof Effect.WakeWaiting) {
            group.wakeWaiting();
        } else if (effect instanceof Effect.Succeed) {
            if (!isBackground) core.callEnded();
            succeeded();
        } else if (effect instanceof Effect.Fail fail) {
            if (!isBackground) core.callEnded();
            failed(KvException.of(fail.failure()));
        } else {
            throw new IllegalStateException("no way to carry out " + effect);
        }
    }

    /** Gives the attempt up. It still ends with {@link #onClose}. */
    void abandon() {
        link.abandon(attempt);
    }

    private void send(long nowNanos, Endpoint to) {
        stopWaiting();
        if (needsCredential) {
            Optional<Authenticator.Bearer> current = core.authenticator().bearer(nowNanos);
            if (current.isEmpty()) {
                step(nowNanos, new Input.NotSignedIn(core.authenticator().whyNone()));
                return;
            }
            bearer = current.get();
        }
        sentNanos = nowNanos;
        link = link(to, nowNanos);
        sentImmediately = link.sendsAtOnce(method, nowNanos);
        watch = sentImmediately ? null : new Link.StreamWatch();
        CallOptions options = sentImmediately ? CallOptions.DEFAULT : watch.watching();
        Metadata headers = bearer.addTo(headers(nowNanos));
        if (callerContext.equals(Context.current())) send(options, headers);
        else callerContext.run(() -> send(options, headers));
    }

    private void send(CallOptions options, Metadata headers) {
        ClientCall<Q, R> made =
                sentImmediately
                        ? newAttempt(link, bearer, sentNanos)
                        : link.channel().newCall(method, options);
        attempt = made;
        begun(made);
        made.start(this, headers);
        if (wantsResponse()) made.request(1);
        made.sendMessage(request());
        made.halfClose();
    }

    private void stopWaiting() {
        if (waits) group.waiting().remove(this);
        waits = false;
    }

    private Sent sent() {
        if (sentImmediately) return Sent.MAYBE;
        return watch != null && watch.isStreamCreated() ? Sent.MAYBE : Sent.NEVER;
    }

    /**
     * gRPC calls this on the event loop or, if it could not look a name up, on the resolver's
     * thread.
     */
    @Override
    public final void onClose(Status status, Metadata trailers) {
        core.execute(() -> closed(status, trailers));
    }

    /** An attempt has ended. */
    void closed(Status status, Metadata trailers) {
        Input input =
                status.isOk()
                        ? ended()
                        : ErrorDecoder.read(status, trailers, sent(), core.tls(), this::follows);
        if (needsCredential && input instanceof Input.Refused why)
            core.authenticator().refused(bearer, why.reason());
        step(System.nanoTime(), input);
    }

    private boolean follows(KeyspaceRoute named) {
        if (routeCheck == null) routeCheck = new RouteCheck(core.routes());
        Optional<KeyspaceRoute> route = routeCheck.decide(System.nanoTime(), named);
        route.ifPresent(this::routed);
        return route.isPresent();
    }

    /** Records the route when an attempt is refused because its keyspace is in another group. */
    void routed(KeyspaceRoute route) {
        core.routes().learn(route);
    }

    final ClientContext core() {
        return core;
    }
}
