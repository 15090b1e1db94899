package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.util.Collections.nCopies;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.quorate.v1.PipelineRequest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** A batch is bounded by the work that it gives a member, however few bytes it has. */
@Timeout(120)
final class BatchSizeTest extends ClientCases {

    private static final Txn SMALL = Txn.when().then(Txn.put(KEY, VALUE));
    private static final Txn LARGE =
            new Txn(List.of(), List.of(), nCopies(128, Txn.read(Keys.of(KEY))));

    private final List<Integer> sizes = new CopyOnWriteArrayList<>();

    @Test
    void smallTransactionsFillABatch() {
        assertEquals(1_024, largestBatch(SMALL, 1_100));
    }

    @Test
    void fewerLargeTransactionsShareOne() {
        assertEquals(8, largestBatch(LARGE, 100));
    }

    @Test
    void nestedOperationsCount() {
        assertEquals(7, largestBatch(Txn.when().otherwise(new Txn.Nested(LARGE)), 100));
    }

    /** All begin in one task of the client's loop, so they wait together. */
    private int largestBatch(Txn txn, int times) {
        try (KvClient client =
                KvClient.builder()
                        .endpoints(List.of(cluster.member(1).address()))
                        .options(RequestOptions.defaults().withTimeout(Duration.ofMinutes(1)))
                        .interceptors(new SizeRecorder())
                        .build()) {
            var calls = Stream.generate(() -> client.txnAsync(txn)).limit(times);
            CompletableFuture.supplyAsync(calls::toList, client::execute)
                    .join()
                    .forEach(CompletableFuture::join);
        }
        return Collections.max(sizes);
    }

    private final class SizeRecorder implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(
                MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void sendMessage(Q message) {
                    if (message instanceof PipelineRequest batch)
                        sizes.add(batch.getOperationsCount());
                    super.sendMessage(message);
                }
            };
        }
    }
}
