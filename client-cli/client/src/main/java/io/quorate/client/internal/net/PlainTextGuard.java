package io.quorate.client.internal.net;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;

import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Keeps secrets off a plaintext connection to another machine. A call attempt that carries a secret
 * is not sent, and fails as if the address were unreachable. If a member had redirected the client
 * to that address, the client then asks that member to forward the call.
 *
 * @param hasCredentials whether every call of the client has a secret
 * @param loop runs a task on the event loop, after the current one
 */
public record PlainTextGuard(boolean hasCredentials, Executor loop) implements ClientInterceptor {

    public static final String RULE =
            "passwords and API keys are sent in plain text only to loopback; use TLS";

    private static final Set<String> METHODS_WITH_SECRETS =
            Set.of(
                    "quorate.v1.Auth/Enable",
                    "quorate.v1.Users/Add",
                    "quorate.v1.Users/SetPassword",
                    "quorate.v1.Users/CreateKey");

    public static boolean hasSecret(MethodDescriptor<?, ?> method) {
        return METHODS_WITH_SECRETS.contains(method.getFullMethodName());
    }

    /** Whether the guard blocks calls of this method, because they carry a secret. */
    boolean stops(MethodDescriptor<?, ?> method) {
        return hasCredentials || hasSecret(method);
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
            MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        if (!stops(method)) return next.newCall(method, options);
        return new ClientCall<>() {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                Status refused = Status.UNAVAILABLE.withDescription(RULE);
                loop.execute(() -> listener.onClose(refused, new Metadata()));
            }

            @Override
            public boolean isReady() {
                return false;
            }

            @Override
            public void request(int messages) {}

            @Override
            public void sendMessage(Q message) {}

            @Override
            public void halfClose() {}

            @Override
            public void cancel(String message, Throwable cause) {}
        };
    }
}
