package io.quorate.client.core;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A client's table of endpoints, and what it knows about each. Configured endpoints are never
 * evicted. If the table is full, a new address replaces the endpoint that was least recently heard
 * of. Reports from calls that still use the evicted endpoint are ignored. Owned by one thread.
 */
final class AddressBook {

    /**
     * The most addresses to keep from DNS lookups. Most addresses that a host name had in the past
     * are dead, and a call would try them all while the leader is unknown.
     */
    private static final int ALSO_GIVEN_MAX = Routing.ADDRESSES_MAX / 2;

    private final List<Endpoint> endpoints = new ArrayList<>();
    private final String[] nodes = new String[Routing.ADDRESSES_MAX];
    private final int configured;

    /**
     * When each endpoint last answered, or a member last reported its address. The time is a value
     * of the counter {@link #mentions}, which each such event increments.
     */
    private final long[] lastMention = new long[Routing.ADDRESSES_MAX];

    /** When each endpoint was added, as a value of the logical clock {@code mentions}. */
    private final long[] firstMention = new long[Routing.ADDRESSES_MAX];

    private long mentions;

    /** A bit for each endpoint that did not answer its last request. */
    private long silent;

    /** A bit for each endpoint that is an alias of a configured one, such as its resolved IP. */
    private long alsoGiven;

    /** A bit for each endpoint that belongs to another cluster. */
    private long foreign;

    private long clusterId;

    private boolean usesTokens;

    /** The highest epoch (count of restores and failovers) that a cluster member has reported. */
    private long epoch;

    /** The members' own client addresses, by node, as a member last reported them. */
    private Map<String, String> members = Map.of();

    AddressBook(List<String> addresses) {
        if (addresses.isEmpty() || addresses.size() > Routing.ADDRESSES_MAX) {
            throw new IllegalArgumentException(
                    "1 to " + Routing.ADDRESSES_MAX + " endpoints, not " + addresses.size());
        }
        for (String address : addresses) endpointOf(address);
        // Even a full list must leave room for the address of a leader that it does not name.
        configured = Math.min(endpoints.size(), Routing.ADDRESSES_MAX - 1);
    }

    void useTokens() {
        usesTokens = true;
    }

    boolean usesTokens() {
        return usesTokens;
    }

    /** Finds or adds the endpoint of an address. Empty if the address is "". */
    Optional<Endpoint> endpointOf(String address) {
        Optional<Endpoint> known = mention(address);
        if (known.isPresent() || address.isEmpty()) return known;
        if (endpoints.size() == Routing.ADDRESSES_MAX) return replaceOneOf(-1L, address);
        var added = new Endpoint(endpoints.size(), address);
        endpoints.add(added);
        return Optional.of(blank(added));
    }

    /** Adds another address of a configured endpoint, such as an IP of its host name. */
    void alsoGiven(String address) {
        boolean isFull = Long.bitCount(alsoGiven) >= ALSO_GIVEN_MAX;
        mention(address)
                .or(() -> isFull ? replaceOneOf(alsoGiven, address) : endpointOf(address))
                .filter(endpoint -> endpoint.index() >= configured)
                .ifPresent(endpoint -> alsoGiven |= bit(endpoint));
    }

    private Optional<Endpoint> mention(String address) {
        for (Endpoint endpoint : endpoints) {
            if (!endpoint.address().equals(address)) continue;
            lastMention[endpoint.index()] = ++mentions;
            return Optional.of(endpoint);
        }
        return Optional.empty();
    }

    private Optional<Endpoint> replaceOneOf(long candidates, String address) {
        Optional<Endpoint> successor =
                endpoints.stream()
                        .skip(configured)
                        .filter(endpoint -> (candidates & bit(endpoint)) != 0)
                        .min(by(lastMention))
                        .map(oldest -> new Endpoint(oldest.index(), address));
        successor.ifPresent(endpoint -> endpoints.set(endpoint.index(), endpoint));
        return successor.map(this::blank);
    }

    private static Comparator<Endpoint> by(long[] counts) {
        return Comparator.comparingLong(endpoint -> counts[endpoint.index()]);
    }

    private Endpoint blank(Endpoint added) {
        nodes[added.index()] = "";
        alsoGiven &= ~bit(added);
        trust(added);
        firstMention[added.index()] = mentions;
        return added;
    }

    /** Whether the endpoint is still in the table, and has not been evicted by another address. */
    boolean has(Endpoint endpoint) {
        return get(endpoint.index()).address().equals(endpoint.address());
    }

    private long bit(Endpoint endpoint) {
        return has(endpoint) ? 1L << endpoint.index() : 0;
    }

    Endpoint get(int index) {
        return endpoints.get(index);
    }

    int size() {
        return endpoints.size();
    }

    List<Endpoint> configured() {
        return List.copyOf(endpoints.subList(0, configured));
    }

    boolean isAlsoGiven(Endpoint endpoint) {
        return (alsoGiven & bit(endpoint)) != 0;
    }

    /** The node at an endpoint; empty if it is unknown. */
    String nodeAt(Endpoint endpoint) {
        return has(endpoint) ? nodes[endpoint.index()] : "";
    }

    void noteNode(Endpoint endpoint, String node) {
        if (has(endpoint)) nodes[endpoint.index()] = node;
    }

    /** The most recently added endpoint of a node. */
    Optional<Endpoint> endpointOfNode(String node) {
        return endpoints.stream().filter(its -> nodeAt(its).equals(node)).max(by(firstMention));
    }

    /** Clears an endpoint's marks for being unresponsive or belonging to another cluster. */
    void trust(Endpoint endpoint) {
        if (!has(endpoint)) return;
        long others = ~(1L << endpoint.index());
        silent &= others;
        foreign &= others;
        lastMention[endpoint.index()] = ++mentions;
    }

    boolean isTrusted(Endpoint endpoint) {
        return ((silent | foreign) & bit(endpoint)) == 0;
    }

    boolean trustsAny() {
        return endpoints.stream().anyMatch(this::isTrusted);
    }

    void markSilent(Endpoint endpoint) {
        silent |= bit(endpoint);
    }

    long silent() {
        return silent;
    }

    boolean isSilent(Endpoint endpoint) {
        return (silent & bit(endpoint)) != 0;
    }

    boolean isAnySilent(Collection<String> addresses) {
        return endpoints.stream()
                .anyMatch(its -> isSilent(its) && addresses.contains(its.address()));
    }

    void markForeign(Endpoint endpoint) {
        foreign |= bit(endpoint);
    }

    boolean hasForeign() {
        return foreign != 0;
    }

    /** Adopts another cluster's id, as after a restore, and trusts its endpoints from now on. */
    void adoptForeignCluster(long theirCluster) {
        clusterId = theirCluster;
        epoch = 0;
        foreign = 0;
    }

    long clusterId() {
        return clusterId;
    }

    void met(long itsCluster) {
        if (clusterId == 0) clusterId = itsCluster;
    }

    void met(long itsCluster, long itsEpoch) {
        met(itsCluster);
        if (itsCluster == clusterId) epoch = Math.max(epoch, itsEpoch);
    }

    long epoch() {
        return epoch;
    }

    Map<String, String> members() {
        return members;
    }

    void noteMembers(Map<String, String> addresses) {
        members = new LinkedHashMap<>(addresses);
    }
}
