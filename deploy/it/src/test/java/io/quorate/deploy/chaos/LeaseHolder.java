package io.quorate.deploy.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.grpc.stub.StreamObserver;
import io.quorate.client.Bytes;
import io.quorate.client.HeldLease;
import io.quorate.client.HeldLock;
import io.quorate.client.KvClient;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.TestCertificates;
import io.quorate.testkit.process.Orphans;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** A client that takes a lease and keeps it alive. It knows all members. Thread-safe. */
final class LeaseHolder implements AutoCloseable {

    /** The shortest time between pings that gRPC's clients allow. */
    private static final Duration PING_TIME = Duration.ofSeconds(10);

    private static final Duration PING_TIMEOUT = Duration.ofSeconds(4);

    private final String name;
    private final AtomicLong renewedNanos = new AtomicLong();
    private final CompletableFuture<Void> renewed = new CompletableFuture<>();
    private final CompletableFuture<Void> lost = new CompletableFuture<>();
    private Runnable poll = () -> {};
    private Runnable stop = () -> {};

    private LeaseHolder(String name) {
        this.name = name;
    }

    /** Go's client. */
    static LeaseHolder etcdctl(String name, List<String> endpoints, Duration ttl) {
        var holder = new LeaseHolder("etcdctl in " + name + " with " + ttl);
        Process grant = etcdctl(endpoints, "lease grant " + ttl.toSeconds());
        String id = grant.inputReader(UTF_8).lines().findFirst().orElseThrow().split(" ", -1)[1];
        Process keep = etcdctl(endpoints, "lease keep-alive " + id);
        holder.stop = keep::destroyForcibly;
        Thread.startVirtualThread(() -> {
            try {
                keep.inputReader(UTF_8)
                        .lines()
                        .filter(line -> line.contains("keepalived"))
                        .forEach(_ -> holder.renewedAt(System.nanoTime()));
            } catch (UncheckedIOException closed) {
                // The holder was stopped.
            }
            holder.lost.complete(null);
        });
        return holder;
    }

    private static Process etcdctl(List<String> endpoints, String words) {
        List<String> command = new ArrayList<>();
        command.add(RequiredTools.find("etcdctl", "etcd-client").toString());
        command.add("--endpoints=" + String.join(",", endpoints));
        command.add("--keepalive-time=" + PING_TIME.toSeconds() + "s");
        command.add("--keepalive-timeout=" + PING_TIMEOUT.toSeconds() + "s");
        command.addAll(List.of(("--dial-timeout=60s --command-timeout=60s " + words).split(" ")));
        var builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment()
                .keySet()
                .removeIf(its -> its.toLowerCase(Locale.ROOT).endsWith("_proxy"));
        try {
            Process started = builder.start();
            Orphans.watch(started);
            return started;
        } catch (IOException cannotStart) {
            throw new UncheckedIOException(cannotStart);
        }
    }

    static LeaseHolder jetcd(String name, List<String> endpoints, Duration ttl) {
        var holder = new LeaseHolder("jetcd in " + name + " with " + ttl);
        Client client =
                Client.builder()
                        .endpoints(endpoints.stream().map("http://"::concat).toArray(String[]::new))
                        .keepaliveTime(PING_TIME)
                        .keepaliveTimeout(PING_TIMEOUT)
                        .build();
        holder.stop = client::close;
        long id = client.getLeaseClient().grant(ttl.toSeconds()).join().getID();
        var observer =
                new StreamObserver<LeaseKeepAliveResponse>() {
                    @Override
                    public void onNext(LeaseKeepAliveResponse kept) {
                        holder.renewedAt(System.nanoTime());
                    }

                    // After any other error, jetcd opens a new stream.
                    @Override
                    public void onError(Throwable why) {
                        if (why.toString().contains("lease not found")) onCompleted();
                    }

                    @Override
                    public void onCompleted() {
                        holder.lost.complete(null);
                    }
                };
        var _ = client.getLeaseClient().keepAlive(id, observer);
        return holder;
    }

    /** Quorate's Java client, with a lease and a lock. */
    static LeaseHolder kvClient(String keyspace, List<String> endpoints, Duration ttl) {
        var holder = new LeaseHolder("KvClient in " + keyspace + " with " + ttl);
        KvClient client = TestCertificates.clientBuilder().endpoints(endpoints).build();
        holder.stop = client::close;
        HeldLease lease = client.keyspace(keyspace).leases().hold(ttl);
        Bytes name = Bytes.utf8(UUID.randomUUID().toString());
        HeldLock lock = client.keyspace(keyspace).locks().withTtl(ttl).lock(name);
        BooleanSupplier isHeld = () -> lease.isHeld() && lock.isHeld();
        // What is still held was renewed within its time to live.
        holder.poll =
                () -> {
                    long now = System.nanoTime();
                    if (isHeld.getAsBoolean()) holder.renewedAt(now - ttl.toNanos());
                    else holder.lost.complete(null);
                };
        return holder;
    }

    private void renewedAt(long nanos) {
        renewedNanos.set(nanos);
        renewed.complete(null);
    }

    boolean isRenewed() {
        poll.run();
        return renewed.isDone();
    }

    boolean isRenewedSince(long nanos) {
        return isRenewed() && renewedNanos.get() - nanos > 0;
    }

    boolean isLost() {
        poll.run();
        return lost.isDone();
    }

    @Override
    public String toString() {
        return name;
    }

    @Override
    public void close() {
        stop.run();
    }
}
