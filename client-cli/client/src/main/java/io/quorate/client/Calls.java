package io.quorate.client;

import com.google.protobuf.MessageLite;

import io.grpc.MethodDescriptor;
import io.quorate.client.core.CallKind;
import io.quorate.client.core.CallMachine;
import io.quorate.client.core.Endpoint;
import io.quorate.client.core.Routing;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.RequestContext;
import io.quorate.v1.StatusRequest;
import io.quorate.v1.StatusResponse;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Makes the calls of a client with its options. The caller begins them. */
final class Calls {

    /** A larger request does not share a stream with others. */
    private static final int SHARED_BYTES_MAX = 64 << 10;

    private final Core core;
    private final RequestOptions options;
    private final Optional<Registration> registration;
    private final Optional<Pipe> pipeline;

    /**
     * @param registration if present, it numbers each write
     * @param pipeline if present, it takes all calls that can go through it
     */
    Calls(
            Core core,
            RequestOptions options,
            Optional<Registration> registration,
            Optional<Pipe> pipeline) {
        this.pipeline = pipeline;
        this.core = core;
        this.options = options;
        this.registration = registration;
    }

    Undertaking put(Bytes key, Bytes value, Completion<? super PutResult> completion) {
        return put(key, value, Life.WITHOUT_END, completion);
    }

    Undertaking put(Bytes key, Bytes value, Life life, Completion<? super PutResult> completion) {
        return write(Verb.PUT, context -> Requests.put(context, key, value, life), completion);
    }

    Undertaking get(Bytes key, Completion<? super GetResult> completion) {
        return made(readKind(), Verb.GET, Requests.get(options, key), completion);
    }

    Undertaking delete(Keys keys, Completion<? super DeleteResult> completion) {
        return write(Verb.DELETE, context -> Requests.delete(context, keys), completion);
    }

    Undertaking txn(Txn txn, Completion<? super TxnResult> completion) {
        return write(Verb.TXN, context -> Requests.txn(context, txn), completion);
    }

    Call<?, ?> range(RangeQuery query, Completion<? super RangeResult> completion) {
        var gathered = new GatheredRange(counting(KvGrpc.getRangeMethod(), completion));
        var request = Requests.range(options, query);
        var call = new RangeCall(core, request, routed(readKind()), gathered);
        gathered.cancelledBy(call::cancel);
        return call;
    }

    RangePages pages(RangeQuery query, Consumer<Header> seen) {
        var pages = new RangePages(core, options.timeoutNanos());
        pages.begin(pages(query, pages.sink(seen)));
        return pages;
    }

    /** Reads a range whose pages a sink takes one by one. */
    RangeCall pages(RangeQuery query, RangeCall.Sink sink) {
        return new RangeCall(core, Requests.range(options, query), routed(readKind()), sink);
    }

    Call<?, ?> count(RangeQuery query, Completion<? super CountResult> completion) {
        var request = Requests.count(options, query);
        var counted = new CountedRange(counting(KvGrpc.getRangeMethod(), completion));
        return new RangeCall(core, request, routed(readKind()), counted);
    }

    private <Q extends MessageLite, R, T extends Answer> Undertaking write(
            Verb<Q, R, T> verb,
            Function<RequestContext, Q> request,
            Completion<? super T> completion) {
        RequestContext context = options.context();
        if (registration.isEmpty()) {
            return made(CallKind.WRITE, verb, request.apply(context), completion);
        }
        Registration.Numbered numbered = registration.get().next(context);
        Q made;
        try {
            made = request.apply(numbered.context());
        } catch (RuntimeException | Error notMade) {
            numbered.drop();
            throw notMade;
        }
        Completion<T> ending = numbered.ending(completion);
        return made(CallKind.WRITE_ONCE, verb, made, ending);
    }

    private <Q extends MessageLite, R, T extends Answer> Undertaking made(
            CallKind kind, Verb<Q, R, T> verb, Q request, Completion<? super T> completion) {
        if (pipeline.isEmpty() && !mayShare(request)) {
            return unary(kind, verb.method(), request, verb.reader(), completion);
        }
        long deadline = System.nanoTime() + options.timeoutNanos();
        Completion<? super T> counting = counting(verb.method(), completion);
        return pipeline.isPresent()
                ? new PipedCall<>(core, pipeline.get(), kind, verb, request, deadline, counting)
                : new KvCall<>(core, kind, verb, request, deadline, counting);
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

    /** Asks one member for its status. Runs on the event loop. */
    void askStatus(String address, Waiting.Future<MemberStatus> future) {
        Optional<Endpoint> endpoint = core.routing().endpointOf(address);
        if (endpoint.isEmpty()) {
            future.failed(KvException.invalid("more addresses than " + Routing.ADDRESSES_MAX));
            return;
        }
        long deadline = System.nanoTime() + options.timeoutNanos();
        var machine = CallMachine.askOne(core.routing(), endpoint.get(), deadline);
        Function<StatusResponse, MemberStatus> reader = response -> Wire.status(address, response);
        var method = ClusterGrpc.getStatusMethod();
        var request = StatusRequest.getDefaultInstance();
        var counting = counting(method, future);
        future.begin(new UnaryCall<>(core, method, request, machine, reader, counting));
    }

    /**
     * One request with one answer.
     *
     * @param kind decides where it goes, and when the client repeats it
     */
    <Q extends MessageLite, R, T extends Answer> Call<Q, R> unary(
            CallKind kind,
            MethodDescriptor<Q, R> method,
            Q request,
            Function<R, T> reader,
            Completion<? super T> completion) {
        var counting = counting(method, completion);
        return new UnaryCall<>(core, method, request, routed(kind), reader, counting);
    }

    private <T> Completion<? super T> counting(
            MethodDescriptor<?, ?> method, Completion<? super T> completion) {
        return core.metrics().counting(method, completion);
    }

    private CallMachine routed(CallKind kind) {
        return new CallMachine(core.routing(), kind, System.nanoTime() + options.timeoutNanos());
    }

    private CallKind readKind() {
        return options.consistency() instanceof Consistency.Linearizable
                ? CallKind.LINEARIZABLE_READ
                : CallKind.LOCAL_READ;
    }
}
