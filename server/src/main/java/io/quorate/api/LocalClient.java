package io.quorate.api;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.netty.channel.EventLoop;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Starts in-process calls for the HTTP routes and the console. Each call counts in the client
 * port's metrics and memory limits, as a gRPC call does. The call then goes to the {@link
 * Dispatcher}, or to {@code EtcdApi} if it belongs to etcd's JSON API. Runs on the event loop.
 */
public final class LocalClient {

    /** The method, headers, timeout and request messages (at least one) of one call. */
    public record Request<Q, A>(
            MethodDescriptor<Q, A> method,
            Metadata headers,
            OptionalLong timeoutNanos,
            List<Q> messages) {}

    private final EventLoop loop;
    private final List<ServerStreamTracer.Factory> tracerFactories;
    private final Map<String, ServerMethodDefinition<?, ?>> methods;

    /**
     * @param services the gRPC services that the node offers to network clients
     * @param tracerFactories create the tracers for each in-process call. The node uses the same
     *     factories for calls from the network
     */
    public LocalClient(
            EventLoop loop,
            List<ServerServiceDefinition> services,
            List<ServerStreamTracer.Factory> tracerFactories) {
        this.loop = loop;
        this.tracerFactories = tracerFactories;
        this.methods = Router.byName(services);
    }

    /** The event loop on which calls must be started. Any thread may call this method. */
    public EventLoop loop() {
        return loop;
    }

    /**
     * Starts a call. The call may end, and notify the caller, before this returns.
     *
     * @param connection the addresses and the certificate of the client
     */
    public <Q, A> LocalCall<Q, A> start(
            Request<Q, A> request, Attributes connection, LocalCall.Caller<A> caller) {
        ServerMethodDefinition<Q, A> method = served(request.method());
        List<ServerStreamTracer> tracers = newTracers(request.method(), request.headers());
        Context context = Context.ROOT;
        for (ServerStreamTracer tracer : tracers) context = tracer.filterContext(context);
        if (request.timeoutNanos().isPresent()) {
            Context.CancellableContext timed =
                    context.withDeadlineAfter(
                            request.timeoutNanos().getAsLong(), TimeUnit.NANOSECONDS, loop);
            tracers.add(timerStopper(timed));
            context = timed;
        }
        var call =
                new LocalCall<>(
                        loop, context, connection, method.getMethodDescriptor(), tracers, caller);
        context.addListener(_ -> call.timeOut(), loop);
        if (context.isCancelled()) call.timeOut();
        else call.start(method.getServerCallHandler(), request.headers(), request.messages());
        call.ready();
        return call;
    }

    /**
     * Looks up a method, with its handler and interceptors, in the gRPC services that the node
     * offers to network clients.
     */
    @SuppressWarnings("unchecked") // Methods with the same name have the same types.
    <Q, A> ServerMethodDefinition<Q, A> served(MethodDescriptor<Q, A> method) {
        return (ServerMethodDefinition<Q, A>) methods.get(method.getFullMethodName());
    }

    /**
     * Creates the tracers for a new call. They count the call in the metrics and memory limits
     * until their {@code streamClosed} is called.
     */
    List<ServerStreamTracer> newTracers(MethodDescriptor<?, ?> method, Metadata headers) {
        List<ServerStreamTracer> tracers = new ArrayList<>();
        for (ServerStreamTracer.Factory factory : tracerFactories)
            tracers.add(factory.newServerStreamTracer(method.getFullMethodName(), headers));
        return tracers;
    }

    /** A tracer that stops the timer of a call's deadline when the call ends. */
    private static ServerStreamTracer timerStopper(Context.CancellableContext timed) {
        return new ServerStreamTracer() {
            @Override
            public void streamClosed(Status status) {
                timed.close();
            }
        };
    }
}
