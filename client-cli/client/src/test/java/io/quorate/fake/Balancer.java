package io.quorate.fake;

import io.quorate.wire.Address;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A TCP balancer on loopback without health checks: each connection goes to the next target. */
public final class Balancer implements AutoCloseable {

    private final List<String> targets;
    private final ServerSocket listener;

    /** A virtual thread that is interrupted closes the socket that it waits for. */
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    public Balancer(List<String> targets) {
        this.targets = targets;
        try {
            listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        } catch (IOException noPort) {
            throw new UncheckedIOException(noPort);
        }
        threads.execute(this::accept);
    }

    /** One in front of a cluster, whose members then announce addresses where nobody listens. */
    public static Balancer hiding(FakeCluster cluster) {
        for (FakeMember member : cluster.members()) {
            String nowhere = "127.0.0.1:" + ReservedPorts.take();
            member.advertise(nowhere);
            cluster.announced.put(member.id(), nowhere);
        }
        return new Balancer(cluster.addresses());
    }

    public String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    private void accept() {
        try (listener) {
            for (int i = 0; ; i++) {
                Socket client = listener.accept();
                Address target = Address.parse(targets.get(i % targets.size()));
                threads.execute(() -> connect(client, target));
            }
        } catch (IOException closed) {
            return;
        }
    }

    private void connect(Socket client, Address target) {
        try (client;
                var member = new Socket(InetAddress.getLoopbackAddress(), target.port())) {
            threads.execute(() -> carry(member, client));
            carry(client, member);
        } catch (IOException down) {
            return;
        }
    }

    private static void carry(Socket from, Socket to) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException ended) {
            return;
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
