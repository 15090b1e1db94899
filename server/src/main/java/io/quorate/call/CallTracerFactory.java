package io.quorate.call;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.quorate.call.CallListener.Shape;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reports clients' calls and their durations. Unknown methods are all reported as "unknown". */
public final class CallTracerFactory extends ServerStreamTracer.Factory {

    private record Method(String service, String name, Shape shape) {

        static final Method UNKNOWN =
                new Method(CallListener.UNKNOWN, CallListener.UNKNOWN, Shape.STREAM);

        static Method of(MethodDescriptor<?, ?> of) {
            return new Method(of.getServiceName(), of.getBareMethodName(), Shape.of(of));
        }
    }

    private final CallListener listener;
    private volatile Map<String, Method> methods = Map.of();

    public CallTracerFactory(CallListener listener) {
        this.listener = listener;
    }

    /** Sets the services whose methods are reported by name. All others count as "unknown". */
    public void setServices(List<ServerServiceDefinition> services) {
        Map<String, Method> all = new HashMap<>();
        for (ServerServiceDefinition service : services) {
            for (var method : service.getMethods()) {
                MethodDescriptor<?, ?> descriptor = method.getMethodDescriptor();
                all.put(descriptor.getFullMethodName(), Method.of(descriptor));
            }
        }
        methods = all;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        Method method = methods.getOrDefault(fullMethodName, Method.UNKNOWN);
        long startNanos = System.nanoTime();
        return new ServerStreamTracer() {
            @Override
            public void streamClosed(Status status) {
                String code = status.getCode().name();
                long nanos = System.nanoTime() - startNanos;
                listener.handled(method.service(), method.name(), method.shape(), code, nanos);
            }
        };
    }
}
