package io.quorate.cli.status;

import io.quorate.cli.output.ErrorMessages;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Placement;
import io.quorate.client.core.Reason;

import java.util.List;
import java.util.Optional;

/**
 * Looks up the placed groups, which have replicas on only some members. A member's own list of
 * groups is not enough, because it omits the groups of which that member has no replica.
 */
public final class PlacedGroups {

    private PlacedGroups() {}

    /**
     * Lists the consensus groups that have replicas on only some members. Omits groups that the
     * user has no permission to see. Empty if the cluster's release does not support such groups.
     */
    public static List<Placement.Group> of(KvClient client) {
        try {
            return client.placement().status().groups();
        } catch (KvException why) {
            if (why.reason() == Reason.UNSUPPORTED || ErrorMessages.isDenial(why)) return List.of();
            throw why;
        }
    }

    /**
     * The message for a consensus group that reports no status: either the group has lost all its
     * replicas, or none of them answers.
     */
    public static String whySilent(Placement.Group group) {
        String name = "group %d (%s)".formatted(group.number(), group.keyspace());
        return group.isLost()
                ? name + " is lost: see 'kvctl keyspace recover " + group.keyspace() + "'"
                : "no replica of "
                        + name
                        + " answers, which is on "
                        + String.join(", ", group.replicas());
    }

    /** The members that hold a group; empty if the group is on all members. */
    static Optional<List<String>> replicas(List<Placement.Group> placed, int group) {
        return placed.stream()
                .filter(candidate -> candidate.number() == group)
                .findAny()
                .map(Placement.Group::replicas);
    }
}
