package io.quorate.client;

import com.google.protobuf.MessageLite;

import io.grpc.MethodDescriptor;
import io.quorate.client.core.CallKind;
import io.quorate.client.core.Endpoint;
import io.quorate.client.core.Reason;
import io.quorate.client.core.Routing;
import io.quorate.client.internal.call.LoopTask;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.MultiTxnRequest;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RequestContext;
import io.quorate.v1.UpdateRequest;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Creates the calls of a client with its options. The caller starts them.
 *
 * @param registrations if present, each write gets a sequence number and is exactly-once
 * @param pipeline if present, carries all calls that can be pipelined
 */
record CallFactory(
        ClientContext core,
        RequestOptions options,
        Optional<GroupRegistrations> registrations,
        Optional<PipelineStreams> pipeline) {

    /** The largest request that may share a stream with others. */
    private static final int SHARED_BYTES_MAX = 64 << 10;

    CallFactory through(PipelineStreams streams) {
        return new CallFactory(core, options, registrations, Optional.of(streams));
    }

    /** A factory whose writes replace the values that a causal context has seen. */
    CallFactory replacing(KeyContext seen) {
        if (seen.equals(KeyContext.NONE)) return this;
        return new CallFactory(core, options.replacing(seen), registrations, pipeline);
    }

    LoopTask put(Bytes key, Bytes value, Completion<? super PutResult> completion) {
        return put(key, value, KeyExpiry.NEVER, completion);
    }

    LoopTask put(
            Bytes key, Bytes value, KeyExpiry expiry, Completion<? super PutResult> completion) {
        return write(
                KvMethod.PUT, context -> Requests.put(context, key, value, expiry), completion);
    }

    LoopTask get(Bytes key, Completion<? super GetResult> completion) {
        return plain(readKind(), KvMethod.GET, context -> Requests.get(context, key), completion);
    }

    LoopTask siblings(Bytes key, Completion<? super Siblings> completion) {
        return plain(
                readKind(), KvMethod.SIBLINGS, context -> Requests.get(context, key), completion);
    }

    LoopTask delete(Keys keys, Completion<? super DeleteResult> completion) {
        return write(KvMethod.DELETE, context -> Requests.delete(context, keys), completion);
    }

    LoopTask update(Bytes key, Update update, Completion<? super UpdateResult> completion) {
        if (registrations.isPresent())
            throw KvException.notDone(
                    Reason.UNSUPPORTED, "counters and sets take no exactly-once writes");
        UpdateRequest request = Requests.update(key, update);
        Completion<? super UpdateResult> counting = counting(KvMethod.UPDATE.method(), completion);
        Function<GroupLeg, LoopTask> maker =
                leg ->
                        RingCall.of(
                                leg,
                                CallKind.WRITE,
                                KvMethod.UPDATE,
                                options,
                                context -> request.toBuilder().setContext(context).build(),
                                leg.ending(counting));
        return routed(RoutingMode.GUESSED, Optional.empty(), maker, counting);
    }

    LoopTask txn(Txn txn, Completion<? super TxnResult> completion) {
        return write(KvMethod.TXN, context -> Requests.txn(context, txn), completion);
    }

    LoopTask txn(MultiTxn txn, Completion<? super MultiTxnResult> completion) {
        MultiTxnRequest parts = Requests.multiTxn(txn);
        return new MultiTxnCall(
                core,
                options,
                txn,
                (inGroup, ending) ->
                        new CallFactory(core, inGroup, registrations, Optional.empty())
                                .atCoordinator(txn, parts, ending),
                counting(KvGrpc.getMultiTxnMethod(), completion));
    }

    private LoopTask atCoordinator(
            MultiTxn txn, MultiTxnRequest parts, Completion<MultiTxnResult> ending) {
        CallKind kind = registrations.isPresent() ? CallKind.WRITE_ONCE : CallKind.WRITE;
        Function<GroupLeg, LoopTask> maker =
                leg -> {
                    Optional<Registration.Numbered> numbered =
                            leg.registration().map(its -> its.next(options.context()));
                    RequestContext context =
                            numbered.map(Registration.Numbered::context).orElse(options.context());
                    return new UnaryCall<>(
                            leg.group(),
                            KvGrpc.getMultiTxnMethod(),
                            parts.toBuilder().setContext(context).build(),
                            leg.machine(kind),
                            response -> new MultiTxnResult(txn, response),
                            numbered.map(its -> its.<MultiTxnResult>ending(ending)).orElse(ending));
                };
        return routed(RoutingMode.KNOWN, registrations, maker, ending);
    }

    LoopTask range(RangeQuery query, Completion<? super RangeResult> completion) {
        return collected(
                Requests.range(options, query),
                (last, kvs) -> new RangeResult(last.header(), kvs, last.more()),
                completion);
    }

    LoopTask count(RangeQuery query, Completion<? super CountResult> completion) {
        return collected(
                Requests.count(options, query),
                (last, kvs) -> new CountResult(last.header(), last.count(), last.more()),
                completion);
    }

    private <T> LoopTask collected(
            RangeRequest request,
            BiFunction<RangePage, List<KeyValue>, T> result,
            Completion<? super T> completion) {
        var collector =
                new RangeCollector<T>(result, counting(KvGrpc.getRangeMethod(), completion));
        LoopTask call = ranged(request, collector);
        collector.cancelledBy(call::cancelFromOutside);
        return call;
    }

    /** Creates a range read that passes its pages to a sink, one by one. */
    RoutedCall<RangeCall> pages(RangeQuery query, RangeCall.Sink sink) {
        return ranged(Requests.range(options, query), sink);
    }

    private RoutedCall<RangeCall> ranged(RangeRequest request, RangeCall.Sink sink) {
        return streaming(
                leg -> new RangeCall(leg, fitted(request, leg), readKind(), sink), sink::failed);
    }

    /**
     * Routes a call whose responses come as a stream, so that its reader can pause and resume it.
     */
    <C extends LoopTask> RoutedCall<C> streaming(
            Function<GroupLeg, C> maker, Consumer<KvException> failed) {
        return new RoutedCall<>(
                core, options, RoutingMode.GUESSED, Optional.empty(), maker, failed);
    }

    private RangeRequest fitted(RangeRequest request, GroupLeg leg) {
        if (!leg.group().isRing()) return request;
        return request.toBuilder().setContext(options.inRing(leg.deadlineNanos())).build();
    }

    private <Q extends MessageLite, R, T extends CallResult> LoopTask write(
            KvMethod<Q, R, T> verb,
            Function<RequestContext, Q> request,
            Completion<? super T> completion) {
        if (registrations.isEmpty()) {
            return plain(CallKind.WRITE, verb, request, completion);
        }
        boolean isDirect = isDirect();
        if (!isDirect) {
            var unused = request.apply(options.context()); // throws here, and not on the event loop
        }
        Completion<? super T> counting = counting(verb.method(), completion);
        return routed(
                isDirect,
                RoutingMode.KNOWN,
                registrations,
                leg -> numbered(leg, verb, request, leg.ending(counting)),
                counting);
    }

    private <Q extends MessageLite, R, T extends CallResult> LoopTask numbered(
            GroupLeg leg,
            KvMethod<Q, R, T> verb,
            Function<RequestContext, Q> request,
            Completion<? super T> completion) {
        Registration.Numbered numbered = leg.registration().orElseThrow().next(options.context());
        try {
            Completion<T> ending = numbered.ending(completion);
            return made(leg, CallKind.WRITE_ONCE, verb, request.apply(numbered.context()), ending);
        } catch (RuntimeException | Error notMade) {
            numbered.drop();
            throw notMade;
        }
    }

    private <Q extends MessageLite, R, T extends CallResult> LoopTask plain(
            CallKind kind,
            KvMethod<Q, R, T> verb,
            Function<RequestContext, Q> requests,
            Completion<? super T> completion) {
        Q request = requests.apply(options.context());
        Completion<? super T> counting = counting(verb.method(), completion);
        Function<GroupLeg, LoopTask> maker =
                leg -> {
                    var ending = leg.ending(counting);
                    if (pipeline.isPresent() || !leg.group().isRing()) {
                        return made(leg, kind, verb, request, ending);
                    }
                    return verb.inRing().create(leg, kind, verb, options, requests, ending);
                };
        // Like writes, pipelined reads wait for the group lookup and the exactly-once registration,
        // so that they overtake no write.
        return pipeline.isPresent()
                ? routed(RoutingMode.KNOWN, registrations, maker, counting)
                : routed(RoutingMode.GUESSED, Optional.empty(), maker, counting);
    }

    private <Q extends MessageLite, R, T extends CallResult> LoopTask made(
            GroupLeg leg,
            CallKind kind,
            KvMethod<Q, R, T> verb,
            Q request,
            Completion<? super T> ending) {
        long deadline = leg.deadlineNanos();
        if (pipeline.isPresent()) {
            return new BatchedCall<>(
                    core, pipeline.get().of(leg), kind, verb, request, deadline, ending);
        }
        return mayShare(options, request)
                ? new KvCall<>(leg.group(), kind, verb, request, deadline, ending)
                : new UnaryCall<>(
                        leg.group(),
                        verb.method(),
                        request,
                        leg.machine(kind),
                        verb.reader(),
                        ending);
    }

    /**
     * Whether a request may share a stream with others. Results come in the order of the
     * operations, so one that is large, or may wait at the server, would delay the others.
     */
    static boolean mayShare(RequestOptions options, MessageLite request) {
        Consistency level = options.consistency();
        boolean isAnsweredAtOnce =
                level instanceof Consistency.Linearizable || level instanceof Consistency.Eventual;
        return isAnsweredAtOnce && request.getSerializedSize() <= SHARED_BYTES_MAX;
    }

    /** Prepares a request to the member at an address, about the options' group or else group 1. */
    <Q extends MessageLite, R, T extends CallResult> PreparedCall<T> askOne(
            String address, MethodDescriptor<Q, R> method, Q request, Function<R, T> reader) {
        HostPort.parse(address);
        return new PreparedCall<>(
                core, completion -> askOne(address, method, request, reader, completion));
    }

    private <Q extends MessageLite, R, T extends CallResult> LoopTask askOne(
            String address,
            MethodDescriptor<Q, R> method,
            Q request,
            Function<R, T> reader,
            Completion<T> completion) {
        Completion<? super T> counting = counting(method, completion);
        Function<GroupLeg, LoopTask> maker =
                leg -> {
                    var target = new MemberLinks.Target(options.member(), endpoint(address));
                    return new MemberRequest<>(leg, target, method, request, reader, counting);
                };
        RequestOptions given = options.withGroup(options.groupOrFirst());
        return new RoutedCall<>(
                core, given, RoutingMode.KNOWN, Optional.empty(), maker, counting::failed);
    }

    private Endpoint endpoint(String address) {
        return core.routing()
                .endpointOf(address)
                .orElseThrow(
                        () -> KvException.invalid("more addresses than " + Routing.ADDRESSES_MAX));
    }

    /** Prepares a unary request that names its keyspace. */
    <Q extends MessageLite, R, T extends CallResult> PreparedCall<T> request(
            CallKind kind, MethodDescriptor<Q, R> method, Q request, Function<R, T> reader) {
        return request(RoutingMode.GUESSED, kind, method, request, reader);
    }

    /** Prepares a unary request, which is neither batched nor numbered. */
    <Q extends MessageLite, R, T extends CallResult> PreparedCall<T> request(
            RoutingMode mode,
            CallKind kind,
            MethodDescriptor<Q, R> method,
            Q request,
            Function<R, T> reader) {
        return new PreparedCall<>(
                core,
                completion -> {
                    Completion<? super T> counting = counting(method, completion);
                    Function<GroupLeg, LoopTask> maker =
                            leg ->
                                    new UnaryCall<>(
                                            leg.group(),
                                            method,
                                            request,
                                            leg.machine(kind),
                                            reader,
                                            leg.ending(counting));
                    return routed(mode, Optional.empty(), maker, counting);
                });
    }

    /** Sends a request that is safe to retry and exempt from the limit on outstanding calls. */
    <Q extends MessageLite, R, T extends CallResult> CompletableFuture<T> background(
            MethodDescriptor<Q, R> method, Q request, Function<R, T> reader) {
        core.execute(core::markUsed);
        return CallFutures.start(
                completion -> {
                    Completion<? super T> counting = counting(method, completion);
                    Function<GroupLeg, LoopTask> maker =
                            leg ->
                                    new UnaryCall<>(
                                                    leg.group(),
                                                    method,
                                                    request,
                                                    leg.machine(CallKind.WRITE_ONCE),
                                                    reader,
                                                    counting)
                                            .asBackground();
                    return routed(RoutingMode.KNOWN, Optional.empty(), maker, counting);
                });
    }

    /**
     * Prepares to find the number of the keyspace's group. If registrations are given, the call
     * also registers the client with that group for exactly-once writes.
     */
    PreparedCall<Integer> reach(RoutingMode mode, Optional<GroupRegistrations> with) {
        return new PreparedCall<>(
                core,
                reached ->
                        new RoutedCall<>(
                                core,
                                options,
                                mode,
                                with,
                                leg -> new Reached(leg.group(), reached),
                                reached::failed));
    }

    private record Reached(GroupContext group, Completion<Integer> caller) implements LoopTask {

        @Override
        public void begin() {
            group.core().execute(this);
        }

        @Override
        public void run() {
            caller.succeeded(group.number());
        }

        @Override
        public void cancelFromOutside() {}
    }

    private <T> Completion<? super T> counting(
            MethodDescriptor<?, ?> method, Completion<? super T> completion) {
        return core.metrics().counting(method, completion);
    }

    /**
     * Whether a call can be sent at once, without a lookup of its group or an exactly-once
     * registration.
     */
    private boolean isDirect() {
        return options.group().orElse(0) == Groups.FIRST
                && (registrations.isEmpty() || registrations.get().isInFirst());
    }

    private LoopTask routed(
            RoutingMode mode,
            Optional<GroupRegistrations> with,
            Function<GroupLeg, LoopTask> maker,
            Completion<?> caller) {
        return routed(isDirect(), mode, with, maker, caller);
    }

    private LoopTask routed(
            boolean isDirect,
            RoutingMode mode,
            Optional<GroupRegistrations> with,
            Function<GroupLeg, LoopTask> maker,
            Completion<?> caller) {
        if (!isDirect) return new RoutedCall<>(core, options, mode, with, maker, caller::failed);
        long deadline = System.nanoTime() + options.timeoutNanos();
        return maker.apply(
                new GroupLeg.Only(
                        core.routes().first(),
                        with.flatMap(GroupRegistrations::inFirst),
                        deadline));
    }

    private CallKind readKind() {
        return options.consistency() instanceof Consistency.Linearizable
                ? CallKind.LINEARIZABLE_READ
                : CallKind.LOCAL_READ;
    }
}
