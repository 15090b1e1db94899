package io.quorate.core.planner;

/**
 * The number of distinct zones and hosts that a group's replicas span. Ordered by zones first, and
 * then by hosts.
 */
public record FailureDomains(int zones, int hosts) implements Comparable<FailureDomains> {

    /** Whether this has at least as many zones as {@code other}, and at least as many hosts. */
    public boolean covers(FailureDomains other) {
        return zones >= other.zones && hosts >= other.hosts;
    }

    /** The most zones and hosts that the group can span after it gains one replica. */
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
