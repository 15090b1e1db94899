package io.quorate.client;

import com.google.protobuf.MessageLite;

import io.grpc.MethodDescriptor;
import io.quorate.client.core.CallKind;
import io.quorate.client.core.Endpoint;
import io.quorate.client.core.Routing;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RequestContext;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Creates the calls of a client with its options. The caller starts them. */
final class Calls {

    /** A larger request does not share a stream with others. */
    private static final int SHARED_BYTES_MAX = 64 << 10;

    private final Core core;
    private final RequestOptions options;
    private final Optional<Enrolment> enrolment;
    private final Optional<OrderedPipes> pipeline;

    /**
     * Whether all calls go to group 1 and have what they need there, so that none needs routing.
     */
    private final boolean isDirect;

    /**
     * @param enrolment if present, it numbers each write
     * @param pipeline if present, it takes all calls that can go through it
     */
    Calls(
            Core core,
            RequestOptions options,
            Optional<Enrolment> enrolment,
            Optional<OrderedPipes> pipeline) {
        this.pipeline = pipeline;
        this.core = core;
        this.options = options;
        this.enrolment = enrolment;
        this.isDirect =
                options.group().orElse(0) == Groups.FIRST
                        && (enrolment.isEmpty() || enrolment.get().inFirst().isPresent());
    }

    /** The same for a write that replaces what an earlier response knew. */
    Calls replacing(KeyContext seen) {
        if (seen.equals(KeyContext.NONE)) return this;
        return new Calls(core, options.replacing(seen), enrolment, pipeline);
    }

    Undertaking put(Bytes key, Bytes value, Completion<? super PutResult> completion) {
        return put(key, value, Life.WITHOUT_END, completion);
    }

    Undertaking put(Bytes key, Bytes value, Life life, Completion<? super PutResult> completion) {
        return write(Verb.PUT, context -> Requests.put(context, key, value, life), completion);
    }

    Undertaking get(Bytes key, Completion<? super GetResult> completion) {
        return plain(readKind(), Verb.GET, context -> Requests.get(context, key), completion);
    }

    Undertaking siblings(Bytes key, Completion<? super Siblings> completion) {
        return plain(readKind(), Verb.SIBLINGS, context -> Requests.get(context, key), completion);
    }

    Undertaking delete(Keys keys, Completion<? super DeleteResult> completion) {
        return write(Verb.DELETE, context -> Requests.delete(context, keys), completion);
    }

    Undertaking txn(Txn txn, Completion<? super TxnResult> completion) {
        return write(Verb.TXN, context -> Requests.txn(context, txn), completion);
    }

    Undertaking range(RangeQuery query, Completion<? super RangeResult> completion) {
        var gathered = new GatheredRange(counting(KvGrpc.getRangeMethod(), completion));
        var call = pages(query, gathered);
        gathered.cancelledBy(call::cancelFromOutside);
        return call;
    }

    RangePages pages(RangeQuery query, Consumer<RangePage> seen) {
        var pages = new RangePages(options.timeoutNanos());
        pages.begin(pages(query, pages.sink(seen)));
        return pages;
    }

    /** Reads a range whose pages a sink takes one by one. */
    Routed<RangeCall> pages(RangeQuery query, RangeCall.Sink sink) {
        return ranged(Requests.range(options, query), sink);
    }

    Undertaking count(RangeQuery query, Completion<? super CountResult> completion) {
        var request = Requests.count(options, query);
        var counted = new CountedRange(counting(KvGrpc.getRangeMethod(), completion));
        return ranged(request, counted);
    }

    private Routed<RangeCall> ranged(RangeRequest request, RangeCall.Sink sink) {
        return new Routed<>(
                core,
                options,
                Aim.GUESSED,
                Optional.empty(),
                leg -> new RangeCall(leg, fitted(request, leg), readKind(), sink),
                sink::failed);
    }

    private RangeRequest fitted(RangeRequest request, Leg leg) {
        if (!leg.group().isRing()) return request;
        return request.toBuilder().setContext(options.inRing(leg.deadlineNanos())).build();
    }

    private <Q extends MessageLite, R, T extends Answer> Undertaking write(
            Verb<Q, R, T> verb,
            Function<RequestContext, Q> request,
            Completion<? super T> completion) {
        if (enrolment.isEmpty()) {
            return plain(CallKind.WRITE, verb, request, completion);
        }
        if (!isDirect) {
            var unused = request.apply(options.context()); // throws here, and not on the event loop
        }
        Completion<? super T> counting = counting(verb.method(), completion);
        return routed(
                Aim.KNOWN,
                enrolment,
                leg -> numbered(leg, verb, request, leg.ending(counting)),
                counting);
    }

    private <Q extends MessageLite, R, T extends Answer> Undertaking numbered(
            Leg leg,
            Verb<Q, R, T> verb,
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

    private <Q extends MessageLite, R, T extends Answer> Undertaking plain(
            CallKind kind,
            Verb<Q, R, T> verb,
            Function<RequestContext, Q> requests,
            Completion<? super T> completion) {
        Q request = requests.apply(options.context());
        Completion<? super T> counting = counting(verb.method(), completion);
        Function<Leg, Undertaking> maker =
                leg -> {
                    var ending = leg.ending(counting);
                    if (pipeline.isPresent() || !leg.group().isRing()) {
                        return made(leg, kind, verb, request, ending);
                    }
                    if (request instanceof DeleteRequest)
                        return new RingDelete<>(leg, verb, options, requests, ending);
                    Supplier<Q> timed = () -> requests.apply(options.inRing(leg.deadlineNanos()));
                    return new RingCall<>(leg, kind, verb, timed, ending);
                };
        // In a pipeline a read waits for all that a write waits for, so it overtakes none.
        return pipeline.isPresent()
                ? routed(Aim.KNOWN, enrolment, maker, counting)
                : routed(Aim.GUESSED, Optional.empty(), maker, counting);
    }

    private <Q extends MessageLite, R, T extends Answer> Undertaking made(
            Leg leg, CallKind kind, Verb<Q, R, T> verb, Q request, Completion<? super T> ending) {
        long deadline = leg.deadlineNanos();
        if (pipeline.isPresent()) {
            return new PipedCall<>(
                    core, pipeline.get().of(leg), kind, verb, request, deadline, ending);
        }
        return mayShare(request)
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
    private boolean mayShare(MessageLite request) {
        Consistency level = options.consistency();
        boolean isAnsweredAtOnce =
                level instanceof Consistency.Linearizable || level instanceof Consistency.Eventual;
        return isAnsweredAtOnce && request.getSerializedSize() <= SHARED_BYTES_MAX;
    }

    /** Asks one member: about group 1, unless the options name another. */
    <Q extends MessageLite, R, T extends Answer> Undertaking askOne(
            String address,
            MethodDescriptor<Q, R> method,
            Q request,
            Function<R, T> reader,
            Completion<? super T> completion) {
        Completion<? super T> counting = counting(method, completion);
        Function<Leg, Undertaking> maker =
                leg -> {
                    var target = new MemberLinks.Target(options.member(), endpoint(address));
                    return new MemberRequest<>(leg, target, method, request, reader, counting);
                };
        RequestOptions given = options.withGroup(options.groupOrFirst());
        return new Routed<>(core, given, Aim.KNOWN, Optional.empty(), maker, counting::failed);
    }

    private Endpoint endpoint(String address) {
        return core.routing()
                .endpointOf(address)
                .orElseThrow(
                        () -> KvException.invalid("more addresses than " + Routing.ADDRESSES_MAX));
    }

    /**
     * One request with one response.
     *
     * @param kind decides to which member it goes, and when the client repeats it
     */
    <Q extends MessageLite, R, T extends Answer> Undertaking unary(
            Aim aim,
            CallKind kind,
            MethodDescriptor<Q, R> method,
            Q request,
            Function<R, T> reader,
            Completion<? super T> completion) {
        Completion<? super T> counting = counting(method, completion);
        Function<Leg, Undertaking> maker =
                leg ->
                        new UnaryCall<>(
                                leg.group(),
                                method,
                                request,
                                leg.machine(kind),
                                reader,
                                leg.ending(counting));
        return routed(aim, Optional.empty(), maker, counting);
    }

    /** A background request to a given group that may be repeated, however many calls are outstanding. */
    <Q extends MessageLite, R, T extends Answer> Undertaking upkeep(
            MethodDescriptor<Q, R> method,
            Q request,
            Function<R, T> reader,
            Completion<? super T> completion) {
        var counting = counting(method, completion);
        Function<Leg, Undertaking> maker =
                leg ->
                        new UnaryCall<>(
                                        leg.group(),
                                        method,
                                        request,
                                        leg.machine(CallKind.WRITE_ONCE),
                                        reader,
                                        counting)
                                .asUpkeep();
        return routed(Aim.KNOWN, Optional.empty(), maker, counting);
    }

    /** Finds the number of the keyspace's group, and registers the client there if registrations are given. */
    Undertaking reach(Aim aim, Optional<Enrolment> with, Completion<Integer> reached) {
        return new Routed<>(
                core,
                options,
                aim,
                with,
                leg -> new Reached(leg.group(), reached),
                reached::failed);
    }

    private record Reached(Group group, Completion<Integer> caller) implements Undertaking {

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

    private Undertaking routed(
            Aim aim,
            Optional<Enrolment> with,
            Function<Leg, Undertaking> maker,
            Completion<?> caller) {
        if (!isDirect) return new Routed<>(core, options, aim, with, maker, caller::failed);
        long deadline = System.nanoTime() + options.timeoutNanos();
        return maker.apply(
                new Leg.Only(core.routes().first(), with.flatMap(Enrolment::inFirst), deadline));
    }

    private CallKind readKind() {
        return options.consistency() instanceof Consistency.Linearizable
                ? CallKind.LINEARIZABLE_READ
                : CallKind.LOCAL_READ;
    }
}
