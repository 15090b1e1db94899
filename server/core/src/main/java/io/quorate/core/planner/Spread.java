package io.quorate.core.planner;

/**
 * Over how many zones and hosts the replicas of a group lie. More zones count before more hosts.
 */
public record Spread(int zones, int hosts) implements Comparable<Spread> {

    /** Whether this spread has at least as many zones as another, and at least as many hosts. */
    public boolean covers(Spread other) {
        return zones >= other.zones && hosts >= other.hosts;
    }

    /** The widest spread that one more replica can give. */
    Spread plusOne() {
        return new Spread(zones + 1, hosts + 1);
    }

    @Override
    public int compareTo(Spread other) {
        return zones != other.zones
                ? Integer.compare(zones, other.zones)
                : Integer.compare(hosts, other.hosts);
    }
}
