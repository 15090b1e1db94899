package io.quorate.cli.verify;

import io.quorate.client.Batching;
import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Txn;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Overloads a cluster with large transactions that change no key. The cluster then refuses some
 * requests, so the test's clients must retry. Uses its own connections. Owned by one thread.
 */
final class OverloadGenerator implements AutoCloseable {

    /**
     * The number of concurrent writers. Together they have 72 MiB in flight, more than twice what a
     * leader accepts in unapplied writes.
     */
    private static final int WRITERS = 96;

    private static final Bytes PADDING = Bytes.wrap(new byte[768 << 10]);
    private static final int CONNECTIONS = 8;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final List<KvClient> clients = new ArrayList<>();
    private volatile boolean isOver;

    /** Starts the writers, with the security settings and the options of the given client. */
    void start(List<String> addresses, KvClient model, OperationExecutor store) {
        var builder =
                KvClient.builder()
                        .endpoints(addresses)
                        .securityOf(model)
                        .options(model.options())
                        .batching(Batching.NEVER);
        for (int i = 0; i < CONNECTIONS; i++) clients.add(builder.build());
        Txn nothing = padded(Txn.when(), store);
        for (int i = 0; i < WRITERS; i++) {
            KvClient client = clients.get(i % CONNECTIONS);
            Thread.ofVirtual().start(() -> write(client, nothing));
        }
    }

    /** Pads a transaction to 768 KiB. The padding is in a branch that never runs. */
    static Txn padded(Txn txn, OperationExecutor store) {
        List<Txn.Operation> success = new ArrayList<>(txn.success());
        success.add(new Txn.Nested(Txn.when().otherwise(Txn.put(store.key("padding"), PADDING))));
        return new Txn(txn.compares(), success, txn.failure());
    }

    private void write(KvClient client, Txn nothing) {
        while (!isOver) {
            try {
                client.txn(nothing);
            } catch (KvException expected) {
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    @Override
    public void close() {
        isOver = true;
        clients.forEach(KvClient::close);
    }
}
