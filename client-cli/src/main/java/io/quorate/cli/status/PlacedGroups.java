package io.quorate.cli.status;

import io.quorate.cli.output.ErrorMessages;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Placement;
import io.quorate.client.core.Reason;

import java.util.List;
import java.util.Optional;

/** Finds the placed groups, which a member lists only if it holds them. */
public final class PlacedGroups {

    private PlacedGroups() {}

    /** The placed groups that the user may see. A cluster of an older release has none. */
    public static List<Placement.Group> of(KvClient client) {
        try {
            return client.placement().status().groups();
        } catch (KvException why) {
            if (why.reason() == Reason.UNSUPPORTED || ErrorMessages.isDenial(why)) return List.of();
            throw why;
        }
    }

    /** Says that a placed group is lost, or that none of its replicas answers. */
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
                .filter(eachGroup -> eachGroup.number() == group)
                .findAny()
                .map(Placement.Group::replicas);
    }
}
