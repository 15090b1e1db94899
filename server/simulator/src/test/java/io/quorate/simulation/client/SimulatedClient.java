package io.quorate.simulation.client;

import io.quorate.client.core.Endpoint;
import io.quorate.client.core.Routing;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * One client process: the routing that its callers share, its connections, and the calls that wait
 * for a leader, as the Java client has them.
 */
public final class SimulatedClient {

    private final int number;
    private final Routing routing;
    private final List<ClientLink> links = new ArrayList<>();
    private final Map<String, ClientLink> linksByAddress = new LinkedHashMap<>();
    private final Set<SimulatedCall<?>> waiting = new LinkedHashSet<>();

    /**
     * @param known whom the client is told of at first
     * @param all that there may ever be
     */
    public SimulatedClient(
            int number, List<SimulatedHost> known, List<SimulatedHost> all, World world) {
        this.number = number;
        SplittableRandom random = world.randomness().of("client", number);
        List<String> addresses = new ArrayList<>();
        for (SimulatedHost host : known) addresses.add(WireFailures.address(host.id()));
        for (int i = addresses.size(); i > 1; i--) {
            addresses.add(addresses.remove(random.nextInt(i)));
        }
        // With its former members, the largest cluster has more nodes than a client can be told of.
        int told = Math.min(addresses.size(), Routing.ADDRESSES_MAX);
        routing = new Routing(addresses.subList(0, told), random.split());
        for (SimulatedHost host : all) links.add(new ClientLink(host, world, random.split()));
        for (ClientLink link : links)
            linksByAddress.put(WireFailures.address(link.host().id()), link);
    }

    /** Somebody tells the client of a new node. */
    public void addHost(SimulatedHost host) {
        routing.endpointOf(WireFailures.address(host.id()));
    }

    public int number() {
        return number;
    }

    Routing routing() {
        return routing;
    }

    Set<SimulatedCall<?>> waiting() {
        return waiting;
    }

    public List<ClientLink> links() {
        return links;
    }

    ClientLink link(Endpoint endpoint) {
        ClientLink link = linksByAddress.get(endpoint.address());
        if (link != null) return link;
        throw new AssertionError("nobody is at " + endpoint);
    }

    /** A call found the leader: those who wait need not. */
    void wakeWaiting(World world) {
        for (SimulatedCall<?> call : List.copyOf(waiting)) {
            world.hit(Situation.CALL_WOKEN_BY_ANOTHER);
            call.leaderFound();
        }
    }
}
