package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.client.internal.net.HostNames;
import io.quorate.fake.FakeMember;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** Endpoints that are names: each address behind one is tried, and a new one is found. */
@Timeout(60)
final class NamesTest extends ClientCases {

    private static final String NAME = "members.test";

    private KvClient client(String port, HostNames names) {
        var client =
                KvClient.builder()
                        .endpoints(List.of(NAME + ":" + port))
                        .options(RequestOptions.defaults().withTimeout(Duration.ofSeconds(20)))
                        .hostNames(names)
                        .build();
        opened.add(client);
        return client;
    }

    private static String port(FakeMember member) {
        return member.address().split(":")[1];
    }

    private static InetAddress local(int last) throws IOException {
        return InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) last});
    }

    /** As a member that is stopped, whose machine still accepts connections. */
    @Test
    void whenOneAddressIsSilentTheNextIsTried() throws IOException {
        FakeMember member = cluster.member(1);
        List<InetAddress> both = List.of(local(2), local(1));
        try (var mute = new ServerSocket(Integer.parseInt(port(member)), 9, local(2))) {
            KvClient client = client(Integer.toString(mute.getLocalPort()), name -> both);
            assertEquals("n1", client.put(KEY, VALUE).header().node());
            var near = client.with(client.options().withConsistency(Consistency.EVENTUAL));
            assertEquals("n1", near.get(KEY).header().node());
        }
    }

    @Test
    void aNameIsAskedForAgainWhenItsAddressFails() throws IOException {
        FakeMember member = cluster.member(1);
        var asked = new AtomicInteger();
        InetAddress old = local(3);
        InetAddress moved = local(1);
        KvClient client =
                client(port(member), name -> List.of(asked.incrementAndGet() < 3 ? old : moved));
        assertEquals("n1", client.put(KEY, VALUE).header().node());
    }

    /** As a pod that is gone. Linux ignores connections to a listener whose queue is full. */
    @Test
    void aNameIsLookedUpAnewWhenItsAddressAnswersNoConnection() throws IOException {
        FakeMember member = cluster.member(1);
        InetAddress old = local(4);
        int port = Integer.parseInt(port(member));
        try (var _ = new ServerSocket(port, 1, old);
                var _ = new Socket(old, port);
                var _ = new Socket(old, port)) {
            KvClient client = client(port(member), new Cached(old, local(1)));
            assertEquals("n1", client.put(KEY, VALUE).header().node());
        }
    }

    /** gRPC waits for ever for the first word of a connection that was accepted. */
    @Test
    void aNameIsLookedUpAnewWhileItsAddressSaysNothing() throws IOException {
        FakeMember member = cluster.member(1);
        try (var _ = new ServerSocket(Integer.parseInt(port(member)), 9, local(5))) {
            KvClient client = client(port(member), new Cached(local(5), local(1)));
            assertEquals("n1", client.put(KEY, VALUE).header().node());
        }
    }

    @Test
    void theOldAddressIsNotDialledAgainOnceTheMemberWasFound() throws IOException {
        var names = new Cached(local(6), local(1));
        KvClient client = client(port(cluster.member(1)), names);
        client.put(KEY, VALUE);
        int stale = names.staleResponses.get();
        try (var pipeline = client.pipeline()) {
            assertEquals("n1", pipeline.put(KEY, VALUE).join().header().node());
        }
        assertEquals(stale, names.staleResponses.get());
    }

    @Test
    void aConnectionOutlivesItsName() throws IOException {
        var asked = new AtomicInteger();
        var isGone = new AtomicBoolean();
        var failed = new CompletableFuture<Void>();
        List<InetAddress> here = List.of(local(1));
        KvClient client =
                client(
                        port(cluster.member(1)),
                        name -> {
                            if (!isGone.get()) return here;
                            if (asked.incrementAndGet() > 1) failed.complete(null);
                            throw new UnknownHostException(name);
                        });
        client.put(KEY, VALUE);
        isGone.set(true);
        // A call that is given up has the name looked up again.
        while (!failed.isDone()) client.getAsync(KEY).cancel(false);
        client.put(KEY, VALUE);
    }

    /** A cache that keeps the old address of a member that has moved. */
    private static final class Cached implements HostNames {

        private final InetAddress old;
        private final InetAddress moved;
        private final AtomicInteger staleResponses = new AtomicInteger();

        Cached(InetAddress old, InetAddress moved) {
            this.old = old;
            this.moved = moved;
        }

        @Override
        public List<InetAddress> find(String host) {
            staleResponses.incrementAndGet();
            return List.of(old);
        }

        @Override
        public List<InetAddress> findAnew(String host) {
            return List.of(moved);
        }
    }

    @Test
    void whatNobodyCanDialIsRefusedAtOnce() {
        var builder = KvClient.builder();
        for (String address : List.of("kv_1:7101", "[::g]:7101", "7101", "a:1:2")) {
            assertThrows(IllegalArgumentException.class, () -> builder.endpoints(List.of(address)));
        }
    }
}
