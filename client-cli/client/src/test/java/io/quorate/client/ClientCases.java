package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ClientInterceptor;
import io.quorate.client.core.Outcome;
import io.quorate.fake.FakeCluster;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;

/** What the client's tests share: three members that are not Quorate, and clients of theirs. */
abstract class ClientCases {

    /** gRPC writes a page of log about a name that does not resolve. */
    private static final Logger GRPC = Logger.getLogger("io.grpc");

    static final Bytes KEY = Bytes.utf8("key");
    static final Bytes VALUE = Bytes.utf8("value");

    @BeforeAll
    static void silenceGrpc() {
        GRPC.setLevel(Level.OFF);
    }

    /** A JVM's first connection can take so long that the client turns to another member. */
    @BeforeAll
    static void warmUp() {
        try (var cluster = new FakeCluster(1);
                var client = KvClient.builder().endpoints(cluster.addresses()).build()) {
            withTimeout(client, Duration.ofSeconds(20)).put(KEY, VALUE);
        }
    }

    final FakeCluster cluster = new FakeCluster(3);
    final List<KvClient> opened = new ArrayList<>();

    @AfterEach
    void stop() {
        opened.forEach(KvClient::close);
        cluster.close();
    }

    KvClient client() {
        return client(Duration.ofSeconds(20), cluster.addresses());
    }

    /** It knows of one member alone, however long it takes to connect to that. */
    KvClient clientOfFirstMember() {
        return client(Duration.ofSeconds(20), List.of(cluster.member(1).address()));
    }

    KvClient client(Duration timeout, List<String> endpoints) {
        var client =
                KvClient.builder()
                        .endpoints(endpoints)
                        .options(RequestOptions.defaults().withTimeout(timeout))
                        .build();
        opened.add(client);
        return client;
    }

    KvClient client(ClientInterceptor interceptor) {
        var client =
                KvClient.builder()
                        .endpoints(cluster.addresses())
                        .options(RequestOptions.defaults().withTimeout(Duration.ofSeconds(20)))
                        .interceptors(interceptor)
                        .build();
        opened.add(client);
        return client;
    }

    /** No call ends meanwhile, so a stage that is added does not run on the test's thread. */
    static <T> T whileLoopIsHeld(KvClient client, Supplier<T> action) {
        var gate = new CompletableFuture<Void>();
        client.execute(gate::join);
        try {
            return action.get();
        } finally {
            gate.complete(null);
        }
    }

    /** Waits for what comes soon if nothing is wrong. */
    static void await(BooleanSupplier happened) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (!happened.getAsBoolean()) {
            assertTrue(System.nanoTime() - end < 0, "it never came");
            Thread.onSpinWait();
        }
    }

    /** Over the same connections, so that only the call under test has a short deadline. */
    static KvClient withTimeout(KvClient client, Duration timeout) {
        return client.with(client.options().withTimeout(timeout));
    }

    static Outcome outcomeOf(CompletableFuture<?> future) throws InterruptedException {
        try {
            future.get();
            return Outcome.DONE;
        } catch (ExecutionException failed) {
            return assertInstanceOf(KvException.class, failed.getCause()).outcome();
        }
    }
}
