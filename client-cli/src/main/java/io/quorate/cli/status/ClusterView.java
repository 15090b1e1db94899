package io.quorate.cli.status;

import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.MemberStatus;
import io.quorate.client.MemberStatus.Phase;
import io.quorate.client.MemberStatus.Role;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The cluster's membership as its best-informed member sees it. That is the leader of the latest
 * term or, without a leader, the member that has committed most.
 */
public record ClusterView(MemberStatus best) {

    /** Asks the endpoints and the members that they name. Throws KvException if none answers. */
    public static ClusterView fetch(KvClient client, List<String> endpoints) {
        return new ClusterView(
                MemberStatuses.require(client, endpoints).mostUpToDate().orElseThrow());
    }

    /**
     * An address for each member, including those that are down. If a member is up but kvctl cannot
     * reach its advertised address, the list has the address of an endpoint that answered instead.
     *
     * @throws KvException if no member answers
     */
    public static List<String> addresses(KvClient client, List<String> endpoints) {
        MemberStatuses cluster = MemberStatuses.require(client, endpoints);
        String endpoint = cluster.statuses().getFirst().address();
        var asked =
                cluster.members().stream().map(one -> addressOf(client, one, endpoint)).toList();
        return asked.stream().map(CompletableFuture::join).toList();
    }

    private static CompletableFuture<String> addressOf(
            KvClient client, MemberStatuses.Row one, String endpoint) {
        if (one.status().isEmpty()) return CompletableFuture.completedFuture(one.address());
        return client.statusAsync(one.address())
                .handle((_, failed) -> failed == null ? one.address() : endpoint);
    }

    /** Whether a leader gave this view. Only a leader knows the other members' progress. */
    public boolean isLeader() {
        return best.role() == Role.LEADER;
    }

    /** Whether a leader reports that no membership change is under way. */
    public boolean isSettled() {
        return isLeader() && best.phase() == Phase.SETTLED;
    }
}
