package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.quorate.fake.Behaviour;
import io.quorate.v1.ErrorReason;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Users' interceptors of gRPC calls. */
@Timeout(60)
final class InterceptorsTest extends ClientCases {

    private static final Context.Key<String> CALLER = Context.key("caller");

    private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();

    private KvClient client(Duration timeout, ClientInterceptor interceptor) {
        var client =
                KvClient.builder()
                        .endpoints(List.of(cluster.member(1).address()))
                        .options(RequestOptions.defaults().withTimeout(timeout))
                        .interceptors(interceptor)
                        .build();
        opened.add(client);
        return client;
    }

    /** Notes the method of each call, and who made it. */
    private final class Noting implements ClientInterceptor {

        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(
                MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            String name = method.getBareMethodName();
            // The client asks for the members whenever it sees fit.
            if (!name.equals("Status")) seen.add(name + " by " + CALLER.get());
            return next.newCall(method, options);
        }
    }

    @Test
    void anInterceptorSeesEachAttemptInTheContextOfTheCaller() throws Exception {
        KvClient client = client(Duration.ofSeconds(20), new Noting());
        // The only member is asked again after a pause.
        cluster.member(1).script(Behaviour.refuse(ErrorReason.OVERLOADED));
        Context.current().withValue(CALLER, "me").call(() -> client.put(KEY, VALUE));
        client.range(RangeQuery.prefix(KEY));
        assertEquals(List.of("Put by me", "Put by me", "Range by null"), List.copyOf(seen));
    }

    @Test
    void theDeadlineOfTheCallersContextIsNotTheCalls() throws Exception {
        KvClient client = client(Duration.ofSeconds(20), new Noting());
        var cancelled = Context.current().withCancellation();
        cancelled.cancel(null);
        cancelled.call(() -> client.put(KEY, VALUE));
    }

    @Test
    void aStreamThatCallsShareBelongsToNoCaller() throws Exception {
        var builder = KvClient.builder().endpoints(cluster.addresses()).batching(Batching.ALWAYS);
        try (KvClient client = builder.interceptors(new Noting()).build()) {
            Context.current().withValue(CALLER, "me").call(() -> client.putAsync(KEY, VALUE));
            assertEquals("Pipeline by null", seen.take());
        }
    }

    private static final class Throwing implements ClientInterceptor {

        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(
                MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            throw new IllegalStateException("on purpose");
        }
    }

    private static final class ThrowingLater implements ClientInterceptor {

        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(
                MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    throw new IllegalStateException("on purpose");
                }
            };
        }
    }

    @Test
    void aCallWhoseInterceptorThrowsFails() {
        for (ClientInterceptor broken : List.of(new Throwing(), new ThrowingLater())) {
            KvClient client = client(Duration.ofMillis(300), broken);
            // On a slow machine, a call can time out before it has reached the interceptor.
            await(() ->
                    assertThrows(KvException.class, () -> client.put(KEY, VALUE))
                            .facts()
                            .contains("on purpose"));
            assertThrows(NotDoneException.class, () -> client.get(KEY));
            var gets = Collections.nCopies(100, KEY).stream().map(client::getAsync).toList();
            for (var get : gets) assertThrows(Exception.class, get::join);
            assertThrows(KvException.class, () -> client.watch(WatchQuery.key(KEY)).next());
        }
    }
}
