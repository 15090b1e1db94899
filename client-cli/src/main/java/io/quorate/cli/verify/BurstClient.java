package io.quorate.cli.verify;

import io.quorate.cli.base.Futures;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Pipeline;
import io.quorate.client.Txn;
import io.quorate.client.core.Reason;
import io.quorate.verify.Condition;
import io.quorate.verify.Invocation;
import io.quorate.verify.Level;
import io.quorate.verify.Outcome;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Sends several operations of one client without awaiting responses. Owned by one thread. */
final class BurstClient {

    /** The key prefix for pipelined operations. Each client has one key under this prefix. */
    static final String PIPELINED = "pipelined/";

    /** The prefix of keys that are written only once, so that no overwrite hides a lost write. */
    static final String ONCE = "once/";

    /**
     * The number of operations per burst. It is small, because the linearizability checker may have
     * to try every subset of these concurrent operations.
     */
    static final int SIZE = 8;

    private record Sent(int id, Invocation invocation, CompletableFuture<Outcome> response) {}

    private final int firstNumber;
    private final KvClient client;
    private final OperationExecutor executor;
    private final WorkloadRecorder recorder;
    private final Load load;
    private final List<Sent> sent = new ArrayList<>();
    private Optional<KvClient> registered = Optional.empty();
    private long written;

    /**
     * Creates a client that sends {@link #SIZE} operations at a time. The checkers allow only one
     * outstanding operation per client. So each operation of a burst is recorded under its own
     * client number, counting up from {@code firstNumber}.
     */
    BurstClient(
            int firstNumber,
            KvClient client,
            OperationExecutor executor,
            WorkloadRecorder recorder,
            Load load) {
        this.firstNumber = firstNumber;
        this.client = client;
        this.executor = executor;
        this.recorder = recorder;
        this.load = load;
    }

    /** Sends puts and gets of one key in order, without waiting for each response. */
    void pipeline() {
        pipeline(client);
    }

    /**
     * Like {@link #pipeline()}, but with exactly-once writes, which the client library sends again
     * if the stream breaks.
     */
    void pipelineExactlyOnce() {
        registered().ifPresent(this::pipeline);
    }

    /**
     * Tests exactly-once writes by creating keys, each on condition that the key is absent. If the
     * cluster applied a retried write twice, the second attempt would find the key. The checkers
     * would then see a failed condition that no other write explains.
     */
    void createExactlyOnce() {
        registered().ifPresent(this::create);
    }

    private Optional<KvClient> registered() {
        try {
            if (registered.isEmpty()) registered = Optional.of(client.exactlyOnce());
            return registered;
        } catch (KvException triedAgainLater) {
            return Optional.empty();
        }
    }

    private void pipeline(KvClient sender) {
        String key = PIPELINED + firstNumber;
        try (Pipeline pipeline = sender.pipeline()) {
            for (int i = 1; i <= SIZE; i++) {
                if (i % 4 == 0) {
                    var get = new Invocation.Get(key, Level.LINEARIZABLE);
                    send(get, () -> pipeline.get(executor.key(key)).thenApply(executor::found));
                } else {
                    var put = new Invocation.Put(key, unique());
                    send(put, () -> put(pipeline, executor.write(key, put.value())));
                }
            }
            awaitAll();
        }
    }

    private CompletableFuture<Outcome> put(Pipeline pipeline, Txn.Put put) {
        if (isLarge())
            return pipeline.txn(sized(Txn.when().then(put))).thenApply(OperationExecutor::stored);
        return pipeline.put(put.key(), put.value(), put.lease())
                .thenApply(OperationExecutor::stored);
    }

    private void create(KvClient sender) {
        for (int i = 0; i < SIZE; i++) {
            String value = unique();
            var create = new Invocation.PutIf(ONCE + value, new Condition.IsAbsent(), value);
            Txn txn = sized(executor.txn(create));
            send(create, () -> sender.txnAsync(txn).thenApply(OperationExecutor::stored));
        }
        awaitAll();
    }

    /**
     * Whether to make this write large. An overload test alternates large and small writes, because
     * an overloaded leader might refuse a large write yet have room for the next, small write. The
     * test checks that the writes still take effect in order.
     */
    private boolean isLarge() {
        return load == Load.OVERLOAD && written % 2 == 1;
    }

    private Txn sized(Txn txn) {
        return isLarge() ? OverloadGenerator.padded(txn, executor) : txn;
    }

    private String unique() {
        return "c" + firstNumber + "-" + ++written;
    }

    private void send(Invocation invocation, Supplier<CompletableFuture<Outcome>> call) {
        int id = recorder.begin(firstNumber + sent.size(), invocation);
        try {
            sent.add(new Sent(id, invocation, call.get()));
        } catch (KvException notSent) {
            recorder.end(id, OperationExecutor.outcome(invocation, notSent));
        }
    }

    private void awaitAll() {
        for (Sent each : sent) {
            try {
                recorder.end(each.id(), Futures.await(each.response()));
            } catch (KvException why) {
                if (why.reason() == Reason.CLIENT_UNKNOWN) registered = Optional.empty();
                recorder.end(each.id(), OperationExecutor.outcome(each.invocation(), why));
            }
        }
        sent.clear();
    }
}
