package io.quorate.client;

import com.google.protobuf.ByteString;

import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.client.core.Endpoint;
import io.quorate.client.core.Failure;
import io.quorate.client.core.Input;
import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;
import io.quorate.client.core.Sent;
import io.quorate.client.core.WatchEffect;
import io.quorate.client.core.WatchInput;
import io.quorate.client.core.WatchMachine;
import io.quorate.client.internal.call.Authenticator;
import io.quorate.client.internal.call.ClientContext;
import io.quorate.client.internal.call.ErrorDecoder;
import io.quorate.client.internal.call.Failures;
import io.quorate.client.internal.call.LoopTask;
import io.quorate.client.internal.call.RouteCheck;
import io.quorate.client.internal.call.Routes;
import io.quorate.client.internal.loop.TimerWheel;
import io.quorate.client.internal.net.Link;
import io.quorate.client.internal.route.CallInGroup;
import io.quorate.client.internal.route.RoutedCall;
import io.quorate.client.internal.route.RoutingMode;
import io.quorate.v1.WatchGrpc;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;
import io.quorate.wire.GroupHeader;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Drives one {@link WatchMachine} over gRPC. The next response is requested only after the caller
 * has consumed the previous one. So a stalled caller delays only its own stream. Runs on the
 * client's event loop.
 */
final class WatchCall implements LoopTask, TimerWheel.Task {

    /** Receives the updates of a watch, on the event loop. */
    interface Sink {

        void updated(WatchUpdate update);

        /** Receives an update of a watch across partitions, and the token that follows it. */
        default void updated(WatchUpdate update, Supplier<Token> after) {
            updated(update);
        }

        /** Called when the stream breaks, unless its auth token expired. The watch may resume. */
        default void interrupted() {}

        /** Whether there is capacity for one more response. */
        default boolean hasCapacity() {
            return true;
        }

        void ended(KvException why);
    }

    private static final WatchInput<KeyChange> CUT_SHORT =
            new WatchInput.Broken<>("the stream ended");

    private final ClientContext core;
    private final CallInGroup leg;
    private final RouteCheck routeCheck;
    private final WatchRequest request;
    private final WatchMachine<KeyChange> machine;
    private final Sink sink;
    private final TimerWheel.Timer timer = new TimerWheel.Timer(this);
    private Optional<Stream> stream = Optional.empty();
    private String node = "";
    private boolean hasBegun;

    /**
     * Present for a watch across partitions. The machine then sees only a count of its responses.
     */
    private Optional<PartitionChanges> partitions;

    private long responses;

    /**
     * A revision at which the watched keyspace existed. If a response shows a later creation
     * revision, the keyspace has been recreated.
     */
    private long existedAt;

    /**
     * The group whose revisions the watch follows, once it is known. Each stream names it, so that
     * the watch cannot go on in a new keyspace of the same name in another group.
     */
    private Optional<Integer> group;

    /** Creates a watch that uses the client's options, such as its keyspace. */
    static RoutedCall<WatchCall> of(KvClient client, WatchQuery query, Sink sink) {
        return of(client, query, Token.NONE, sink, Optional.empty());
    }

    /** Watches a partitioned keyspace from just after the revisions of a token. */
    static RoutedCall<WatchCall> after(Token token, KvClient client, WatchQuery query, Sink sink) {
        if (token.floors().isNone()) throw KvException.invalid("the token names no revisions");
        return of(client, query, token, sink, Optional.empty());
    }

    /** Watches from just after a read's revision. Fails if the keyspace was recreated since. */
    static RoutedCall<WatchCall> after(Header read, KvClient client, WatchQuery query, Sink sink) {
        WatchQuery later = query.from(read.revision() + 1);
        return of(client.inGroup(read.group()), later, Token.NONE, sink, Optional.of(read));
    }

    private static RoutedCall<WatchCall> of(
            KvClient client, WatchQuery query, Token after, Sink sink, Optional<Header> read) {
        var context = client.options().context().toBuilder().setRevisions(after.bytes());
        WatchRequest request = Requests.watch(context.build(), query);
        Function<CallInGroup, WatchCall> maker =
                leg -> new WatchCall(leg, query, request, sink, read);
        Consumer<Failure> failed = why -> sink.ended(KvException.of(why));
        return client.calls.lookedUp(
                RoutingMode.GUESSED, client.calls.keysOf(request), Optional.empty(), maker, failed);
    }

    private WatchCall(
            CallInGroup leg,
            WatchQuery query,
            WatchRequest request,
            Sink sink,
            Optional<Header> read) {
        this.existedAt = read.map(Header::revision).orElse(Long.MAX_VALUE);
        this.group = read.map(Header::group);
        this.core = leg.group().core;
        this.leg = leg;
        this.routeCheck = new RouteCheck(core.routes);
        this.request = request;
        this.partitions =
                Optional.of(request.getContext().getRevisions())
                        .filter(token -> !token.isEmpty())
                        .map(PartitionChanges::new);
        this.machine =
                new WatchMachine<>(
                        leg.group().routing,
                        query.fromRevision(),
                        query.progress().toNanos(),
                        leg.deadlineNanos());
        this.sink = sink;
    }

    @Override
    public void run() {
        if (core.isClosed()) {
            sink.ended(KvException.of(Failures.CLIENT_IS_CLOSED));
        } else if (!core.tryAdmit()) {
            sink.ended(KvException.of(Failures.TOO_MANY_CALLS));
        } else {
            core.watches.add(this);
            step(new WatchInput.Started<>());
        }
    }

    @Override
    public void cancel() {
        if (core.watches.contains(this)) step(new WatchInput.Cancelled<>());
    }

    /** Requests the next response if the watch was paused and the sink has capacity again. */
    void resume() {
        if (stream.isEmpty() || stream.get().isRequesting || !sink.hasCapacity()) return;
        stream.get().requestNext();
        step(new WatchInput.Listening<>());
    }

    @Override
    public void elapsed(long nowNanos) {
        step(new WatchInput.Elapsed<>(stream.map(Stream::sent).orElse(Sent.NEVER)));
    }

    private void step(WatchInput<KeyChange> input) {
        if (machine.isEnded()) return;
        long now = System.nanoTime();
        List<WatchEffect<KeyChange>> effects = machine.step(now, input);
        if (machine.isEnded()) core.loop.wheel.disarm(timer);
        else arm(now);
        for (WatchEffect<KeyChange> effect : effects) carryOut(now, effect);
    }

    /** Arms the timeout, or disarms it if the stream is paused and so is expected to be silent. */
    private void arm(long now) {
        boolean isPaused = stream.filter(Stream::isPaused).isPresent();
        if (isPaused) core.loop.wheel.disarm(timer);
        else core.loop.wheel.arm(timer, now, machine.dueNanos());
    }

    private void carryOut(long now, WatchEffect<KeyChange> effect) {
        if (effect instanceof WatchEffect.Open<KeyChange> open) {
            Context.ROOT.run(() -> open(now, open.to(), open.from()));
        } else if (effect instanceof WatchEffect.Abandon) {
            stream.ifPresent(Stream::abandon);
        } else if (effect instanceof WatchEffect.Deliver<KeyChange> changes) {
            updated(changes.revision(), changes.events());
        } else if (effect instanceof WatchEffect.Progress<KeyChange> mark) {
            if (partitions.isEmpty()) updated(mark.through(), List.of());
        } else if (effect instanceof WatchEffect.Fail<KeyChange> fail) {
            core.watches.remove(this);
            core.callEnded();
            // Try another group only if the watch has not begun. A running watch ends when its
            // keyspace is deleted, even if another group now has a keyspace of that name.
            if (hasBegun || !leg.reroutes(fail.failure()))
                sink.ended(KvException.of(fail.failure()));
        } else {
            throw new IllegalStateException("no way to carry out " + effect);
        }
    }

    private void updated(long revision, List<KeyChange> changes) {
        sink.updated(new WatchUpdate(node, revision, List.copyOf(changes)));
    }

    private void open(long now, Endpoint to, long from) {
        Optional<Authenticator.Bearer> bearer = core.authenticator.bearer(now);
        if (bearer.isEmpty()) {
            step(new WatchInput.NotSignedIn<>(core.authenticator.whyNone()));
            return;
        }
        Stream opened;
        try {
            opened = new Stream(core.links.to(to).forWatch(now), bearer.get(), now);
        } catch (LinkageError error) {
            step(new WatchInput.NotSignedIn<>(Failures.ofLinkage(Outcome.NOT_DONE, error)));
            return;
        }
        stream = Optional.of(opened);
        WatchRequest.Builder asked = request.toBuilder();
        if (partitions.isEmpty()) asked.setFromRevision(from);
        else asked.getContextBuilder().setRevisions(partitions.get().restart());
        opened.begin(asked.build());
    }

    private final class Stream extends ClientCall.Listener<WatchResponse> {

        private final Link link;
        private final Authenticator.Bearer bearer;
        private final boolean sentImmediately;
        private final long beganNanos;
        private final Link.SendTracker tracker = new Link.SendTracker();
        private final ClientCall<WatchRequest, WatchResponse> call;
        private boolean isRequesting;
        private boolean hasResponded;

        Stream(Link link, Authenticator.Bearer bearer, long beganNanos) {
            this.link = link;
            this.bearer = bearer;
            this.beganNanos = beganNanos;
            this.sentImmediately = link.isReady(beganNanos);
            this.call = link.channel().newCall(WatchGrpc.getWatchMethod(), tracker.tracking());
        }

        private boolean isOld() {
            return stream.isEmpty() || stream.get() != this;
        }

        void begin(WatchRequest asked) {
            link.watchBegan();
            Metadata headers = leg.group().headers(machine.clusterId());
            group.ifPresent(number -> GroupHeader.pin(headers, number));
            call.start(this, bearer.addTo(headers));
            requestNext();
            call.sendMessage(asked);
            call.halfClose();
        }

        void requestNext() {
            isRequesting = true;
            call.request(1);
        }

        boolean isPaused() {
            return hasResponded && !isRequesting;
        }

        void abandon() {
            link.abandon(call);
        }

        Sent sent() {
            return sentImmediately ? Sent.MAYBE : tracker.sent();
        }

        @Override
        public void onMessage(WatchResponse message) {
            if (isOld()) return;
            isRequesting = false;
            hasResponded = true;
            hasBegun = true;
            if (message.getKeyspaceCreatedRevision() > existedAt) {
                stream = Optional.empty();
                Link.cancel(call);
                String why = "the keyspace was deleted";
                step(new WatchInput.Refused<>(Reason.KEYSPACE_NOT_FOUND, why));
                return;
            }
            existedAt = Math.min(existedAt, message.getHeader().getRevision());
            if (group.isEmpty())
                group = Optional.of(Routes.groupNumber(message.getHeader().getGroup()));
            node = message.getHeader().getNode();
            core.routing.met(message.getHeader().getClusterId(), message.getHeader().getEpoch());
            if (sink.hasCapacity()) requestNext();
            if (message.getHeader().getRevisions().isEmpty()) step(Wire.arrived(message));
            else arrivedFromPartition(message);
        }

        private void arrivedFromPartition(WatchResponse message) {
            if (partitions.isEmpty())
                partitions = Optional.of(new PartitionChanges(ByteString.EMPTY));
            step(new WatchInput.Arrived<>(List.of(), ++responses));
            if (!machine.isEnded()) partitions.get().arrived(message, sink::updated);
        }

        /** Runs on the event loop or, after a failed DNS lookup, on the resolver's thread. */
        @Override
        public void onClose(Status status, Metadata trailers) {
            core.loop.execute(() -> closed(status, trailers));
        }

        private WatchInput<KeyChange> refusal(Status status, Metadata trailers) {
            var tls = core.settings.tls();
            Input input = ErrorDecoder.read(status, trailers, sent(), tls, routeCheck::learns);
            if (input instanceof Input.Refused why) {
                core.authenticator.refused(bearer, why.reason());
                return new WatchInput.Refused<>(why.reason(), why.message(), why.clusterId());
            }
            if (input instanceof Input.Broken broken)
                return new WatchInput.Broken<>(broken.message());
            throw new IllegalStateException("no failure: " + input);
        }

        private void closed(Status status, Metadata trailers) {
            link.watchEnded();
            if (isOld()) return;
            stream = Optional.empty();
            WatchInput<KeyChange> end = status.isOk() ? CUT_SHORT : refusal(status, trailers);
            boolean needsToken =
                    end instanceof WatchInput.Refused<KeyChange> why
                            && why.reason() == Reason.UNAUTHENTICATED;
            if (hasResponded && !needsToken) sink.interrupted();
            step(end);
            link.failed(leg.group().routing, beganNanos, System.nanoTime());
        }
    }
}
