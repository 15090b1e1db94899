package io.quorate.cli;

import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.MemberStatus;
import io.quorate.client.MemberStatus.Peer;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/**
 * The status of all members that can be found from some endpoints.
 *
 * @param said in the order in which kvctl asked
 */
record Roll(List<Said> said) {

    /**
     * The status of a member, or why there is none.
     *
     * @param id of the member that answered or was meant; empty for an endpoint that is down
     * @param address the endpoint that was asked, or the address that the member announces
     * @param nanos how long the response took
     */
    record Said(
            String id,
            String address,
            Optional<MemberStatus> status,
            Optional<KvException> failure,
            long nanos) {

        /** Why there is no status, in words. */
        String problem() {
            return failure.map(why -> why.facts().replace(address + ": ", "")).orElse("");
        }

        /** A client whose requests to {@link #address} reach this member and no other. */
        KvClient through(KvClient client) {
            return id.isEmpty() ? client : client.atMember(id);
        }
    }

    /** Asks every endpoint, and every member that those name. */
    static Roll call(KvClient client, List<String> endpoints) {
        var first =
                new Roll(
                        all(
                                endpoints.stream()
                                        .distinct()
                                        .map(address -> ask(client, "", address))));
        List<Said> others =
                all(
                        first.membersNotAsked().stream()
                                .map(
                                        peer ->
                                                ask(
                                                        client.atMember(peer.id()),
                                                        peer.id(),
                                                        peer.clientAddress())));
        var roll = new Roll(Stream.concat(first.said.stream(), others.stream()).toList());
        boolean byDefault = endpoints.equals(List.of(Globals.ENDPOINTS_DEFAULT.split(",")));
        if (!roll.anyAnswered() || !byDefault) return roll;
        return new Roll(roll.said.stream().filter(one -> !roll.isNoMember(one)).toList());
    }

    /**
     * The same, if a member has to answer.
     *
     * @throws KvException if none does
     */
    static Roll require(KvClient client, List<String> endpoints) {
        Roll roll = call(client, endpoints);
        if (!roll.anyAnswered()) throw roll.said.getFirst().failure().orElseThrow();
        return roll;
    }

    /** Asks all at once. */
    private static List<Said> all(Stream<CompletableFuture<Said>> asked) {
        return asked.toList().stream().map(CompletableFuture::join).toList();
    }

    private static CompletableFuture<Said> ask(KvClient client, String id, String address) {
        long begun = System.nanoTime();
        return client.statusAsync(address)
                .handle((status, failed) -> row(id, address, status, failed, begun));
    }

    private static Said row(
            String id, String address, MemberStatus status, Throwable failed, long begun) {
        long nanos = System.nanoTime() - begun;
        if (failed == null)
            return new Said(
                    status.header().node(), address, Optional.of(status), Optional.empty(), nanos);
        Throwable cause = failed instanceof CompletionException ? failed.getCause() : failed;
        if (!(cause instanceof KvException why)) throw new CompletionException(cause);
        return new Said(id, address, Optional.empty(), Optional.of(why), nanos);
    }

    /** The members that have an address and no row, each once. */
    private Collection<Peer> membersNotAsked() {
        Map<String, Peer> named = new LinkedHashMap<>();
        for (MemberStatus status : statuses()) {
            for (Peer peer : status.members()) {
                if (!peer.clientAddress().isEmpty()) named.putIfAbsent(peer.id(), peer);
            }
        }
        for (Said one : said) nameOf(one).ifPresent(named::remove);
        return named.values();
    }

    /** Whether this is a default endpoint that is down and that no member names. */
    private boolean isNoMember(Said one) {
        return one.status().isEmpty() && nameOf(one).isEmpty();
    }

    boolean anyAnswered() {
        return said.stream().anyMatch(one -> one.status().isPresent());
    }

    /** One row for each member, with its id. Those that answered come first. */
    List<Said> members() {
        Map<String, Said> byId = new LinkedHashMap<>();
        for (Said one : said) {
            if (one.status().isPresent()) byId.putIfAbsent(one.id(), one);
        }
        for (Said one : said) {
            nameOf(one)
                    .ifPresent(
                            id ->
                                    byId.putIfAbsent(
                                            id,
                                            new Said(
                                                    id,
                                                    one.address(),
                                                    one.status(),
                                                    one.failure(),
                                                    one.nanos())));
        }
        return List.copyOf(byId.values());
    }

    /** The statuses of the members that answered. */
    List<MemberStatus> statuses() {
        return said.stream().flatMap(one -> one.status().stream()).toList();
    }

    /**
     * The id of the member at an address, as it says itself or as another member says. An address
     * that several announce is a balancer's, and names none.
     */
    Optional<String> nameOf(Said one) {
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

    /** The highest commit index that any member knows. */
    long commitMax() {
        return statuses().stream().mapToLong(MemberStatus::commitIndex).max().orElse(0);
    }

    /** How many log entries a member's state is behind {@link #commitMax}. */
    long lag(MemberStatus status) {
        return Math.max(0, commitMax() - status.appliedIndex());
    }

    /** What the engine of the members calls the number of a leadership. */
    String roundWord() {
        return statuses().stream().anyMatch(it -> it.engine().equals("paxos")) ? "ballot" : "term";
    }
}
