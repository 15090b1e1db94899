package io.quorate.cli.status;

import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.MemberStatus;
import io.quorate.client.MemberStatus.Phase;
import io.quorate.client.MemberStatus.Role;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The members as one member sees them: the leader of the latest term or, without a leader, the
 * member that has committed most.
 *
 * @param best the status of that member
 * @param isLeader whether that member is a leader; only a leader knows how far the others are
 */
public record ClusterView(MemberStatus best, boolean isLeader) {

    public static final Comparator<MemberStatus> MOST_UP_TO_DATE =
            Comparator.<MemberStatus>comparingInt(status -> status.role() == Role.LEADER ? 1 : 0)
                    .thenComparingLong(status -> status.header().term())
                    .thenComparingLong(MemberStatus::commitIndex);

    /**
     * Asks the endpoints, and the members that they name.
     *
     * @throws KvException if no member answers
     */
    public static ClusterView fetch(KvClient client, List<String> endpoints) {
        MemberStatus best =
                Collections.max(
                        MemberStatuses.require(client, endpoints).statuses(), MOST_UP_TO_DATE);
        return new ClusterView(best, best.role() == Role.LEADER);
    }

    /**
     * An address for each member, including those that are down. For a member that answers only
     * through an endpoint, it is that endpoint.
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

    public boolean isSettled() {
        return isLeader && best.phase() == Phase.SETTLED;
    }
}
