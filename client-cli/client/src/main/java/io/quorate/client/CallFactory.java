package io.quorate.client;

import com.google.protobuf.MessageLite;

import io.grpc.MethodDescriptor;
import io.quorate.client.core.CallKind;
import io.quorate.client.core.Failure;
import io.quorate.client.core.Reason;
import io.quorate.client.internal.call.AddressRequest;
import io.quorate.client.internal.call.BatchStream;
import io.quorate.client.internal.call.BatchedCall;
import io.quorate.client.internal.call.ClientContext;
import io.quorate.client.internal.call.Failures.NotSentException;
import io.quorate.client.internal.call.KvCall;
import io.quorate.client.internal.call.KvMethod;
import io.quorate.client.internal.call.LoopTask;
import io.quorate.client.internal.call.MemberRequest;
import io.quorate.client.internal.call.PipelineStreams;
import io.quorate.client.internal.call.Registration;
import io.quorate.client.internal.call.ResponseHandler;
import io.quorate.client.internal.route.CallInGroup;
import io.quorate.client.internal.route.CallKeys;
import io.quorate.client.internal.route.GroupRegistrations;
import io.quorate.client.internal.route.PipelineOrder;
import io.quorate.client.internal.route.RoutedCall;
import io.quorate.client.internal.route.RoutingMode;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.UpdateRequest;
import io.quorate.wire.Partitioner;

import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Creates the calls of a client with its options. The caller starts them.
 *
 * @param registrations if present, each write gets a sequence number and is exactly-once
 * @param pipeline if present, carries all calls that can be pipelined
 * @param order if present, keeps the pipeline's order across partitions
 */
record CallFactory(
        ClientContext core,
        ClientMetrics metrics,
        RequestOptions options,
        Optional<GroupRegistrations> registrations,
        Optional<PipelineStreams> pipeline,
        Optional<PipelineOrder> order) {

    /** The size of the largest request that may be batched with others on one gRPC stream. */
    private static final int SHARED_BYTES_MAX = 64 << 10;

    CallFactory through(PipelineStreams streams, Optional<PipelineOrder> kept) {
        return new CallFactory(core, metrics, options, registrations, Optional.of(streams), kept);
    }

    CallFactory with(RequestOptions other, Optional<GroupRegistrations> registered) {
        return new CallFactory(core, metrics, other, registered, pipeline, order);
    }

    /** A factory whose writes replace the values covered by the given causal context. */
    CallFactory replacing(KeyContext seen) {
        return seen.equals(KeyContext.NONE) ? this : with(options.replacing(seen), registrations);
    }

    LoopTask put(Bytes key, Bytes value, Completion<? super PutResult> completion) {
        return put(key, value, KeyExpiry.NEVER, completion);
    }

    LoopTask put(
            Bytes key, Bytes value, KeyExpiry expiry, Completion<? super PutResult> completion) {
        PutRequest request = Requests.put(options.context(), key, value, expiry);
        return keyCall(CallKind.WRITE, KvMethod.PUT, request, Wire::put, completion);
    }

    LoopTask get(Bytes key, Completion<? super GetResult> completion) {
        GetRequest request = Requests.get(options.context(), key);
        return keyCall(readKind(), KvMethod.GET, request, Wire::get, completion);
    }

    LoopTask siblings(Bytes key, Completion<? super Siblings> completion) {
        GetRequest request = Requests.get(options.context(), key);
        return keyCall(readKind(), KvMethod.GET, request, QuorumWire::siblings, completion);
    }

    LoopTask delete(Keys keys, Completion<? super DeleteResult> completion) {
        DeleteRequest request = Requests.delete(options.context(), keys);
        var decoder = decoder(KvGrpc.getDeleteMethod(), Wire::delete, completion);
        Function<CallInGroup, LoopTask> inRing =
                leg -> new RingDelete(leg, request, options, decoder.completion);
        return keyCall(CallKind.WRITE, KvMethod.DELETE, request, decoder, inRing);
    }

    LoopTask update(Bytes key, Update update, Completion<? super UpdateResult> completion) {
        if (registrations.isPresent())
            throw KvException.notDone(
                    Reason.UNSUPPORTED, "counters and sets take no exactly-once writes");
        UpdateRequest request = Requests.update(key, update);
        var decoder = decoder(KvGrpc.getUpdateMethod(), QuorumWire::update, completion);
        Function<CallInGroup, LoopTask> maker =
                leg ->
                        new RingCall<>(
                                leg, CallKind.WRITE, KvMethod.UPDATE, request, options, decoder);
        return routed(RoutingMode.GUESSED, CallKeys.ANY, Optional.empty(), maker, decoder);
    }

    LoopTask txn(Txn txn, Completion<? super TxnResult> completion) {
        TxnRequest request = Requests.txn(options.context(), txn);
        return keyCall(CallKind.WRITE, KvMethod.TXN, request, TxnWire::result, completion);
    }

    LoopTask txn(MultiTxn txn, Completion<? super MultiTxnResult> completion) {
        return new MultiTxnCall(
                this, txn, metrics.counting(KvGrpc.getMultiTxnMethod(), completion));
    }

    LoopTask range(RangeQuery query, Completion<? super RangeResult> completion) {
        return range(query, token -> {}, completion);
    }

    /** Creates a range read. Across partitions, {@code revisions} gets those that it shows. */
    LoopTask range(
            RangeQuery query,
            Consumer<Token> revisions,
            Completion<? super RangeResult> completion) {
        var counting = metrics.<RangeResult>counting(KvGrpc.getRangeMethod(), completion);
        return RangeCollector.ofKeys(counting)
                .withRevisionsTo(revisions)
                .read(this, Requests.range(options, query));
    }

    LoopTask list(ListQuery query, Completion<? super ListResult> completion) {
        var counting = metrics.<ListResult>counting(KvGrpc.getRangeMethod(), completion);
        return RangeCollector.ofFolders(query, counting).read(this, Requests.list(options, query));
    }

    LoopTask count(RangeQuery query, Completion<? super CountResult> completion) {
        var counting = metrics.<CountResult>counting(KvGrpc.getRangeMethod(), completion);
        return RangeCollector.ofCount(counting).read(this, Requests.count(options, query));
    }

    /** Creates a range read that passes its pages to a sink, one by one. */
    RoutedCall<RangeCall> pages(RangeQuery query, RangeCall.Sink sink) {
        return pages(Requests.range(options, query), sink);
    }

    RoutedCall<RangeCall> pages(RangeRequest request, RangeCall.Sink sink) {
        Function<CallInGroup, RangeCall> maker =
                leg -> new RangeCall(leg, fitted(request, leg), readKind(), sink);
        Consumer<Failure> failed = why -> sink.failed(KvException.of(why));
        return lookedUp(RoutingMode.GUESSED, keysOf(request), Optional.empty(), maker, failed);
    }

    private RangeRequest fitted(RangeRequest request, CallInGroup leg) {
        if (!leg.group().isRing()) return request;
        var asked = options.withoutContexts().inRing(leg.deadlineNanos());
        return request.toBuilder().setContext(asked).build();
    }

    private <Q extends MessageLite, R, T extends CallResult> LoopTask keyCall(
            CallKind kind,
            KvMethod<Q, R> verb,
            Q request,
            Function<R, T> reader,
            Completion<? super T> completion) {
        ResponseDecoder<R, T> decoder = decoder(verb.method(), reader, completion);
        Function<CallInGroup, LoopTask> inRing =
                leg -> new RingCall<>(leg, kind, verb, request, options, decoder);
        return keyCall(kind, verb, request, decoder, inRing);
    }

    /**
     * Creates a put, get, delete or transaction in one keyspace.
     *
     * @param inRing creates the call instead if the keyspace turns out to be a quorum keyspace
     */
    private <Q extends MessageLite, R> LoopTask keyCall(
            CallKind kind,
            KvMethod<Q, R> verb,
            Q request,
            ResponseHandler<R> handler,
            Function<CallInGroup, LoopTask> inRing) {
        // The calls of a pipeline with a fixed group share one stream, which keeps their order.
        Optional<PipelineOrder.Operation<R>> ordered =
                order.isPresent() && options.group().isEmpty()
                        ? Optional.of(order.get().new Operation<>(handler, options.timeoutNanos()))
                        : Optional.empty();
        ResponseHandler<R> caller = ordered.isPresent() ? ordered.get() : handler;
        boolean isNumbered = kind == CallKind.WRITE && registrations.isPresent();
        Function<CallInGroup, LoopTask> maker =
                leg -> {
                    if (leg.spread().isPresent())
                        return acrossPartitions(leg, kind, verb, request, caller);
                    if (isNumbered) return numbered(leg, verb, request, caller);
                    if (pipeline.isEmpty() && leg.group().isRing()) return inRing.apply(leg);
                    return inGroup(leg, kind, verb, request, leg.ending(caller));
                };
        if (ordered.isPresent())
            return lookedUp(
                            RoutingMode.KNOWN,
                            keysOf(request),
                            registrations,
                            maker,
                            caller::failed)
                    .as(ordered.get());
        // Exactly-once writes wait until the client knows the group and has registered with it.
        // Reads in a pipeline wait for that too, so that they do not overtake an earlier write.
        return isNumbered || pipeline.isPresent()
                ? routed(RoutingMode.KNOWN, keysOf(request), registrations, maker, caller)
                : routed(RoutingMode.GUESSED, keysOf(request), Optional.empty(), maker, caller);
    }

    /**
     * A delete across partitions is no single write, so it has no number and no place in a
     * pipeline.
     */
    private <Q extends MessageLite, R> LoopTask acrossPartitions(
            CallInGroup leg,
            CallKind kind,
            KvMethod<Q, R> verb,
            Q request,
            ResponseHandler<R> caller) {
        CallInGroup.Spread spread = leg.spread().orElseThrow();
        if (request instanceof TxnRequest)
            throw KvException.notDone(
                    Reason.UNSUPPORTED, spread.partitioner().whyNoTxn(spread.partitions()));
        if (pipeline.isPresent())
            throw KvException.notDone(
                    Reason.UNSUPPORTED, "an operation of a pipeline cannot span partitions");
        return leg.call(kind, verb.method(), request, leg.ending(caller));
    }

    /**
     * The partitions of a request's keys. A request without keys goes to that of the options' key.
     */
    CallKeys keysOf(MessageLite request) {
        return partitioner -> {
            BitSet found = partitioner.ofRequest(request);
            return found.isEmpty() ? ownPartition().in(partitioner) : found;
        };
    }

    private CallKeys ownPartition() {
        return partitioner -> {
            var found = new BitSet();
            options.partitionKey().ifPresent(key -> found.set(partitioner.ofKey(key.byteString())));
            return found;
        };
    }

    private <Q extends MessageLite, R> LoopTask numbered(
            CallInGroup leg, KvMethod<Q, R> verb, Q request, ResponseHandler<R> caller) {
        var numbered = leg.registration().orElseThrow().next(options.context(), leg.ending(caller));
        try {
            Q withNumber = verb.withContext().apply(request, numbered.context());
            return inGroup(leg, CallKind.WRITE_ONCE, verb, withNumber, numbered);
        } catch (RuntimeException | Error notMade) {
            numbered.end();
            throw notMade;
        }
    }

    private <Q extends MessageLite, R> LoopTask inGroup(
            CallInGroup leg,
            CallKind kind,
            KvMethod<Q, R> verb,
            Q request,
            ResponseHandler<R> caller) {
        if (pipeline.isPresent()) {
            BatchStream stream = pipeline.get().of(leg.group(), leg.turn());
            return new BatchedCall<>(stream, kind, verb, request, leg.deadlineNanos(), caller);
        }
        return mayShare(options, request)
                ? new KvCall<>(leg.group(), kind, verb, request, leg.deadlineNanos(), caller)
                : leg.call(kind, verb.method(), request, caller);
    }

    /**
     * Whether a request may be batched with others on one stream. A stream returns results in
     * order, so a large request, or a read that may wait at the server, would delay the others.
     */
    static boolean mayShare(RequestOptions options, MessageLite request) {
        Consistency level = options.consistency();
        boolean isAnsweredAtOnce =
                level instanceof Consistency.Linearizable || level instanceof Consistency.Eventual;
        return isAnsweredAtOnce && request.getSerializedSize() <= SHARED_BYTES_MAX;
    }

    /** Prepares a request to one address. It targets the group in the options, by default 1. */
    <Q extends MessageLite, R, T extends CallResult> PreparedCall<T> askOne(
            String address, MethodDescriptor<Q, R> method, Q request, Function<R, T> reader) {
        HostPort.parse(address);
        CallFactory given = with(options.withGroup(options.groupOrFirst()), Optional.empty());
        return new PreparedCall<>(
                core,
                end -> given.toMember(address, method, request, decoder(method, reader, end)));
    }

    /** Prepares an {@link AddressRequest}. */
    <Q extends MessageLite, R, T extends CallResult> PreparedCall<T> askAt(
            String address,
            Optional<String> token,
            MethodDescriptor<Q, R> method,
            Q request,
            Function<R, T> reader) {
        HostPort.parse(address);
        CallFactory first = with(options.withGroup(Groups.FIRST), Optional.empty());
        String id = options.member();
        return new PreparedCall<>(
                core,
                end -> {
                    ResponseHandler<R> caller = decoder(method, reader, end);
                    Function<CallInGroup, LoopTask> maker =
                            leg ->
                                    new AddressRequest<>(
                                                    leg.group(),
                                                    leg.deadlineNanos(),
                                                    id,
                                                    address,
                                                    method,
                                                    request,
                                                    caller)
                                            .with(token);
                    return first.lookedUp(
                            RoutingMode.KNOWN,
                            CallKeys.ANY,
                            Optional.empty(),
                            maker,
                            caller::failed);
                });
    }

    private <Q extends MessageLite, R> LoopTask toMember(
            String address, MethodDescriptor<Q, R> method, Q request, ResponseHandler<R> caller) {
        String id = options.member();
        Function<CallInGroup, LoopTask> maker =
                leg -> {
                    long deadline = leg.deadlineNanos();
                    return new MemberRequest<>(
                            leg.group(), deadline, id, address, method, request, caller);
                };
        return lookedUp(RoutingMode.KNOWN, CallKeys.ANY, Optional.empty(), maker, caller::failed);
    }

    /**
     * Prepares a unary request that names its keyspace. The client may safely guess which group
     * holds the keyspace, because any other group refuses the request.
     */
    <Q extends MessageLite, R, T extends CallResult> PreparedCall<T> request(
            CallKind kind, MethodDescriptor<Q, R> method, Q request, Function<R, T> reader) {
        return request(RoutingMode.GUESSED, kind, method, request, reader);
    }

    /** Prepares a unary request that is sent alone, without an exactly-once sequence number. */
    <Q extends MessageLite, R, T extends CallResult> PreparedCall<T> request(
            RoutingMode mode,
            CallKind kind,
            MethodDescriptor<Q, R> method,
            Q request,
            Function<R, T> reader) {
        return new PreparedCall<>(
                core,
                end -> {
                    ResponseHandler<R> caller = decoder(method, reader, end);
                    Function<CallInGroup, LoopTask> maker =
                            leg -> leg.call(kind, method, request, leg.ending(caller));
                    CallKeys keys =
                            mode == RoutingMode.BY_DIRECTORY ? CallKeys.ANY : keysOf(request);
                    return routed(mode, keys, Optional.empty(), maker, caller);
                });
    }

    /** Sends a request that is safe to retry and exempt from the limit on outstanding calls. */
    <Q extends MessageLite, R, T extends CallResult> CompletableFuture<T> background(
            MethodDescriptor<Q, R> method, Q request, Function<R, T> reader) {
        core.loop.execute(core::markUsed);
        var future = new CallFutures.CallFuture<T>();
        ResponseHandler<R> caller = decoder(method, reader, future);
        Function<CallInGroup, LoopTask> maker =
                leg -> leg.call(CallKind.WRITE_ONCE, method, request, caller).asBackground();
        future.begin(
                core, routed(RoutingMode.KNOWN, keysOf(request), Optional.empty(), maker, caller));
        return future;
    }

    /**
     * Prepares a call that finds which consensus group holds the keyspace. If {@code with} is
     * present, the call also registers the client with that group for exactly-once writes.
     */
    PreparedCall<Integer> reach(RoutingMode mode, Optional<GroupRegistrations> with) {
        return new PreparedCall<>(core, end -> reach(mode, with, end));
    }

    private LoopTask reach(
            RoutingMode mode, Optional<GroupRegistrations> with, Completion<Integer> caller) {
        Function<CallInGroup, LoopTask> maker =
                leg -> new RoutingResult<>(leg.group().number, caller);
        CallKeys keys = with.isPresent() ? CallKeys.ANY : ownPartition();
        return lookedUp(mode, keys, with, maker, why -> caller.failed(KvException.of(why)));
    }

    /** Prepares a call that finds how the keyspace is partitioned, from its route alone. */
    PreparedCall<Optional<Partitioning>> partitioning() {
        return new PreparedCall<>(
                core,
                end ->
                        lookedUp(
                                RoutingMode.KNOWN,
                                CallKeys.ANY,
                                Optional.empty(),
                                leg ->
                                        new RoutingResult<>(
                                                leg.spread().map(CallFactory::layout), end),
                                why -> end.failed(KvException.of(why))));
    }

    private static Partitioning layout(CallInGroup.Spread spread) {
        Partitioner partitioner = spread.partitioner();
        return new Partitioning(spread.firstGroup(), partitioner.count(), partitioner.depth());
    }

    /** A call that sends nothing, and only reports what its routing has found. */
    private record RoutingResult<T>(T found, Completion<T> caller) implements LoopTask {

        @Override
        public void run() {
            caller.succeeded(found);
        }

        @Override
        public void cancel() {}
    }

    /** A decoder that also counts its call in the metrics. */
    private <R, T extends CallResult> ResponseDecoder<R, T> decoder(
            MethodDescriptor<?, R> method,
            Function<R, T> reader,
            Completion<? super T> completion) {
        return new ResponseDecoder<>(reader, metrics.<T>counting(method, completion));
    }

    /**
     * Creates a call to the keyspace's group. Normally the event loop first looks up the group
     * ({@link #lookedUp}). The call is sent without a lookup if the options name group 1, unless
     * this is an exactly-once client that has not yet registered with that group.
     */
    LoopTask routed(
            RoutingMode mode,
            CallKeys keys,
            Optional<GroupRegistrations> with,
            Function<CallInGroup, LoopTask> maker,
            ResponseHandler<?> caller) {
        boolean isDirect =
                options.group().orElse(0) == Groups.FIRST
                        && (registrations.isEmpty() || registrations.get().isInFirst());
        if (!isDirect) return lookedUp(mode, keys, with, maker, caller::failed);
        long deadline = System.nanoTime() + options.timeoutNanos();
        Optional<Registration> registration = with.flatMap(GroupRegistrations::inFirst);
        try {
            return maker.apply(
                    new CallInGroup(core.routes.first, registration, deadline, Optional.empty()));
        } catch (NotSentException notSent) {
            throw KvException.of(notSent.failure);
        }
    }

    /**
     * Creates a call that first looks up its keyspace's group, on the event loop, and is then sent
     * to that group. The call is rerouted if the group turns out to be the wrong one.
     */
    <C extends LoopTask> RoutedCall<C> lookedUp(
            RoutingMode mode,
            CallKeys keys,
            Optional<GroupRegistrations> with,
            Function<CallInGroup, C> maker,
            Consumer<Failure> failed) {
        long deadline = System.nanoTime() + options.timeoutNanos();
        Function<CallInGroup, C> guarded =
                leg -> {
                    try {
                        return maker.apply(leg);
                    } catch (KvException invalid) {
                        throw new NotSentException(invalid.reason(), invalid.facts());
                    }
                };
        return new RoutedCall<>(
                core,
                options.keyspace(),
                options.group(),
                deadline,
                mode,
                keys,
                with,
                guarded,
                failed);
    }

    private CallKind readKind() {
        return options.consistency() instanceof Consistency.Linearizable
                ? CallKind.LINEARIZABLE_READ
                : CallKind.LOCAL_READ;
    }
}
