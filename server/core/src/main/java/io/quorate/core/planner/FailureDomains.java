package io.quorate.core.planner;

/**
 * Over how many zones and hosts the replicas of a group lie. More zones count before more hosts.
 */
public record FailureDomains(int zones, int hosts) implements Comparable<FailureDomains> {

    /** Whether these are at least as many zones as the others, and at least as many hosts. */
    public boolean covers(FailureDomains other) {
        return zones >= other.zones && hosts >= other.hosts;
    }

    /** The most zones and hosts that one more replica can give. */
    FailureDomains plusOne() {
        return new FailureDomains(zones + 1, hosts + 1);
    }

    @Override
    public int compareTo(FailureDomains other) {
        return zones != other.zones
                ? Integer.compare(zones, other.zones)
                : Integer.compare(hosts, other.hosts);
    }
}
