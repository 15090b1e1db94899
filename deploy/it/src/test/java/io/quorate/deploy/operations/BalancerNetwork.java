package io.quorate.deploy.operations;

import io.quorate.fake.TcpProxy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * How clients reach the members: through a plain TCP balancer, which gives each connection to the
 * next member that listens, and asks no probe. The methods are for one thread.
 */
final class BalancerNetwork implements AutoCloseable {

    /** Whether clients can also use the addresses that the members advertise. */
    enum Access {
        OPEN,
        BALANCER_ONLY
    }

    private final Access access;
    private final AtomicInteger next = new AtomicInteger();
    private final List<TcpProxy> firewalls = new ArrayList<>();
    private volatile List<String> backends = List.of();
    private final TcpProxy balancer = TcpProxy.routing(this::rotated);
    private volatile boolean isFirewallOpen;

    BalancerNetwork(Access access) {
        this.access = access;
    }

    String address() {
        return balancer.address();
    }

    void balanceOver(List<String> addresses) {
        backends = List.copyOf(addresses);
    }

    /** The next connection goes to this backend. */
    void prefer(String address) {
        next.set(backends.indexOf(address));
    }

    private List<String> rotated() {
        List<String> all = new ArrayList<>(backends);
        Collections.rotate(all, -next.getAndIncrement());
        return all;
    }

    /** The address that a member advertises. */
    String advertised(String listener) {
        if (access == Access.OPEN) return listener;
        firewalls.add(TcpProxy.routing(() -> isFirewallOpen ? List.of(listener) : List.of()));
        return firewalls.getLast().address();
    }

    /** Runs a task that needs the advertised addresses, as a console does. */
    void withFirewallOpen(Runnable task) {
        isFirewallOpen = true;
        try {
            task.run();
        } finally {
            isFirewallOpen = false;
        }
    }

    @Override
    public void close() {
        balancer.close();
        firewalls.forEach(TcpProxy::close);
    }
}
