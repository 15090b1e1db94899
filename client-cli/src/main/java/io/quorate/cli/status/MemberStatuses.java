package io.quorate.cli.status;

import io.quorate.cli.base.GlobalOptions;
import io.quorate.cli.output.ErrorMessages;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;
import io.quorate.client.Groups;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.MemberStatus;
import io.quorate.client.MemberStatus.Peer;

import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The status of each member discovered from the endpoints, in the order kvctl asked them. */
public record MemberStatuses(List<Row> rows) {

    private static final Comparator<MemberStatus> PROGRESS =
            Comparator.comparing((MemberStatus status) -> status.role() == MemberStatus.Role.LEADER)
                    .thenComparingLong(status -> status.header().term())
                    .thenComparingLong(MemberStatus::commitIndex);

    /**
     * The outcome of asking one member or endpoint for its status: the status, or the failure.
     *
     * @param id the member's id; empty if an endpoint did not answer, so that its member is unknown
     * @param address the endpoint that was asked, or the member's advertised address
     * @param nanos how long the response took
     */
    public record Row(
            String id,
            String address,
            Optional<MemberStatus> status,
            Optional<KvException> failure,
            long nanos) {

        private Row withId(String member) {
            return new Row(member, address, status, failure, nanos);
        }

        /** The error message of the failed status request; empty if the request succeeded. */
        String problem() {
            return failure.map(why -> why.facts().replace(address + ": ", "")).orElse("");
        }

        /**
         * A view of {@code client} that reaches this row's member, even if a different member
         * answers at {@link #address}. Returns {@code client} unchanged if the member's id is
         * unknown.
         */
        public KvClient through(KvClient client) {
            return id.isEmpty() ? client : client.atMember(id);
        }
    }

    /**
     * Requests the status from every endpoint, and then from every other member that their
     * responses list.
     *
     * @throws KvException if no endpoint gives a status and at least one denies access, so that a
     *     wrong login is not reported as a cluster that is down
     */
    public static MemberStatuses fetch(KvClient client, List<String> endpoints) {
        Stream<String> addresses = endpoints.stream().distinct();
        var first = new MemberStatuses(all(addresses.map(at -> requestStatus(client, "", at))));
        if (!first.anyResponded()) first.checkIsNotDenied();
        List<Row> others =
                all(first.missingMembers().stream().map(peer -> requestStatus(client, peer)));
        var cluster =
                new MemberStatuses(Stream.concat(first.rows.stream(), others.stream()).toList());
        boolean byDefault = endpoints.equals(List.of(GlobalOptions.ENDPOINTS_DEFAULT.split(",")));
        if (!cluster.anyResponded() || !byDefault) return cluster;
        return new MemberStatuses(
                cluster.rows.stream().filter(one -> !cluster.isNoMember(one)).toList());
    }

    /**
     * Like {@link #fetch}, but gets each member's status in the given consensus group. If only some
     * members hold a replica of the group, the result covers only those members.
     *
     * @param there a client that sends its requests to that group
     */
    public static MemberStatuses ofGroup(KvClient there, int group, List<String> endpoints) {
        Optional<List<String>> replicas = PlacedGroups.replicas(PlacedGroups.of(there), group);
        if (replicas.isEmpty()) return fetch(there, endpoints);
        Stream<Row> holders =
                fetch(there.inGroup(Groups.FIRST), endpoints).members().stream()
                        .filter(one -> replicas.get().contains(one.id()));
        return new MemberStatuses(
                all(
                        holders.map(one ->
                                requestStatus(one.through(there), one.id(), one.address()))));
    }

    /** Like {@code fetch}, but throws a {@code KvException} if no member answers. */
    public static MemberStatuses require(KvClient client, List<String> endpoints) {
        MemberStatuses cluster = fetch(client, endpoints);
        if (!cluster.anyResponded()) throw cluster.rows.getFirst().failure().orElseThrow();
        return cluster;
    }

    /**
     * The status of the best-informed member (see {@link #mostUpToDate}). Throws a {@code
     * KvException} if no member answers.
     */
    public static MemberStatus best(KvClient client, List<String> endpoints) {
        return require(client, endpoints).mostUpToDate().orElseThrow();
    }

    /**
     * An address for each member, including members that are down. Normally this is the member's
     * advertised address.
     *
     * <p>If a member is up but kvctl cannot connect to its advertised address, the list has a
     * substitute: the address of the first member that answered kvctl.
     *
     * @throws KvException if no member answers
     */
    public static List<String> addresses(KvClient client, List<String> endpoints) {
        MemberStatuses cluster = require(client, endpoints);
        String endpoint = cluster.statuses().getFirst().address();
        var asked =
                cluster.members().stream().map(one -> addressOf(client, one, endpoint)).toList();
        return asked.stream().map(CompletableFuture::join).toList();
    }

    private static CompletableFuture<String> addressOf(KvClient client, Row one, String endpoint) {
        if (one.status().isEmpty()) return CompletableFuture.completedFuture(one.address());
        return client.statusAsync(one.address())
                .handle((_, failed) -> failed == null ? one.address() : endpoint);
    }

    private void checkIsNotDenied() {
        for (Row one : rows) {
            if (one.failure().filter(ErrorMessages::isDenial).isPresent())
                throw one.failure().get();
        }
    }

    /** Starts all status requests, and only then waits for the results, so they run in parallel. */
    private static List<Row> all(Stream<CompletableFuture<Row>> asked) {
        return asked.toList().stream().map(CompletableFuture::join).toList();
    }

    private static CompletableFuture<Row> requestStatus(KvClient client, Peer peer) {
        return requestStatus(client.atMember(peer.id()), peer.id(), peer.clientAddress());
    }

    private static CompletableFuture<Row> requestStatus(
            KvClient client, String id, String address) {
        long begun = System.nanoTime();
        return client.statusAsync(address)
                .handle((status, failed) -> row(id, address, status, failed, begun));
    }

    private static Row row(
            String id, String address, MemberStatus status, Throwable failed, long begun) {
        long nanos = System.nanoTime() - begun;
        if (failed == null) {
            String node = status.header().node();
            return new Row(node, address, Optional.of(status), Optional.empty(), nanos);
        }
        Throwable cause = failed instanceof CompletionException ? failed.getCause() : failed;
        if (!(cause instanceof KvException why)) throw new CompletionException(cause);
        return new Row(id, address, Optional.empty(), Optional.of(why), nanos);
    }

    /**
     * The members that are still to be asked for their status: those that appear with a client
     * address in a response's member list, but have no row yet.
     */
    private Collection<Peer> missingMembers() {
        Map<String, Peer> named = new LinkedHashMap<>();
        for (MemberStatus status : statuses()) {
            for (Peer peer : status.members()) {
                if (!peer.clientAddress().isEmpty()) named.putIfAbsent(peer.id(), peer);
            }
        }
        for (Row one : rows) nameOf(one).ifPresent(named::remove);
        return named.values();
    }

    /**
     * Whether the row is for an address that did not answer and belongs to no known member, such as
     * an unused default endpoint.
     */
    private boolean isNoMember(Row one) {
        return one.status().isEmpty() && nameOf(one).isEmpty();
    }

    public boolean anyResponded() {
        return rows.stream().anyMatch(one -> one.status().isPresent());
    }

    /**
     * One row for each member, with the member's id filled in. Members that answered come first.
     */
    public List<Row> members() {
        Map<String, Row> byId = new LinkedHashMap<>();
        for (Row one : rows) {
            if (one.status().isPresent()) byId.putIfAbsent(one.id(), one);
        }
        for (Row one : rows) nameOf(one).ifPresent(id -> byId.putIfAbsent(id, one.withId(id)));
        return List.copyOf(byId.values());
    }

    public List<MemberStatus> statuses() {
        return rows.stream().flatMap(one -> one.status().stream()).toList();
    }

    /**
     * The status of the leader with the highest term. If no leader answered, the status of the
     * member with the highest term, and among those the highest commit index.
     */
    public Optional<MemberStatus> mostUpToDate() {
        return statuses().stream().max(PROGRESS);
    }

    /** The status of a member; empty if the member did not answer. */
    Optional<MemberStatus> statusOf(String id) {
        return statuses().stream().filter(status -> status.header().node().equals(id)).findFirst();
    }

    /**
     * The id of the member at a row's address, as reported by that member or by another member.
     * Empty if no member is known at the address, or if several members advertise it, as they do
     * behind a load balancer.
     */
    Optional<String> nameOf(Row one) {
        if (!one.id().isEmpty()) return Optional.of(one.id());
        List<String> ids = announcers(one.address());
        return ids.size() == 1 ? Optional.of(ids.getFirst()) : Optional.empty();
    }

    private List<String> announcers(String address) {
        return statuses().stream()
                .flatMap(status -> status.members().stream())
                .filter(peer -> peer.clientAddress().equals(address))
                .map(Peer::id)
                .distinct()
                .toList();
    }

    /** The highest commit index among all members, minus this member's applied index. */
    long lag(MemberStatus status) {
        return Math.max(0, max(MemberStatus::commitIndex) - status.appliedIndex());
    }

    /** The highest value that any member reports; 0 if none answered. */
    long max(ToLongFunction<MemberStatus> value) {
        return statuses().stream().mapToLong(value).max().orElse(0);
    }

    /** Adds a member's role and log position to the JSON object that is being written. */
    void progressFields(Json json, MemberStatus status) {
        json.field("role", Text.lowerCase(status.role()))
                .field("term", status.header().term())
                .field("leader", status.leader())
                .field("commit_index", status.commitIndex())
                .field("applied_index", status.appliedIndex())
                .field("lag", lag(status));
    }

    /** The consensus engine's word for a leader's term: "term" in Raft, "ballot" in Paxos. */
    String termLabel() {
        return statuses().stream().anyMatch(status -> status.engine().equals("paxos"))
                ? "ballot"
                : "term";
    }
}
