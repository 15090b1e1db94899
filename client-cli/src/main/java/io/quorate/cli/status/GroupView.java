package io.quorate.cli.status;

import io.quorate.cli.base.Futures;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.client.GroupList;
import io.quorate.client.GroupStatus;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The status of one consensus group, as reported by each member that answered. The map is keyed by
 * member id, and has at least one entry.
 */
public record GroupView(SortedMap<String, GroupStatus> byMember) {

    /**
     * Fetches the consensus groups, sorted by number, from the reachable members. A member whose
     * release is too old to support multiple groups reports no groups.
     */
    static List<GroupView> fetch(KvClient client, MemberStatuses cluster) {
        List<CompletableFuture<GroupList>> asked = new ArrayList<>();
        for (MemberStatuses.Row row : cluster.rows()) {
            if (row.status().isPresent())
                asked.add(row.through(client).groups().listAsync(row.address()));
        }
        return of(Futures.successful(asked));
    }

    /**
     * Discovers the members from the given endpoints, and fetches their groups. Throws a {@link
     * KvException} if no member lists its groups.
     */
    public static List<GroupView> require(KvClient client, List<String> endpoints) {
        List<GroupView> all = fetch(client, MemberStatuses.fetch(client, endpoints));
        return all.isEmpty() ? of(List.of(client.groups().list())) : all;
    }

    static List<GroupView> of(List<GroupList> lists) {
        var groups = new TreeMap<Integer, SortedMap<String, GroupStatus>>();
        for (GroupList list : lists) {
            for (GroupStatus group : list.groups()) {
                groups.computeIfAbsent(group.number(), _ -> new TreeMap<>())
                        .put(list.header().node(), group);
            }
        }
        return groups.values().stream().map(GroupView::new).toList();
    }

    /** The status from the most up-to-date member. */
    GroupStatus best() {
        return Collections.max(
                byMember.values(),
                Comparator.comparingLong(GroupStatus::term)
                        .thenComparing(status -> !status.leader().isEmpty())
                        .thenComparingLong(GroupStatus::appliedIndex));
    }

    public int number() {
        return best().number();
    }

    boolean hasLeader() {
        return !best().leader().isEmpty();
    }

    /** How many committed entries a member still has to apply. */
    long lag(GroupStatus member) {
        long committed =
                byMember.values().stream().mapToLong(GroupStatus::commitIndex).max().orElse(0);
        return Math.max(0, committed - member.appliedIndex());
    }

    /** The lag of the slowest member. */
    long lag() {
        return byMember.values().stream().mapToLong(this::lag).max().orElse(0);
    }

    /** A table with a row for each group. */
    static Table table(List<GroupView> groups) {
        var table =
                new Table(
                        "GROUP",
                        "KEYSPACE",
                        "ENGINE",
                        "LEADER",
                        "TERM",
                        "REVISION",
                        "LAG",
                        "STORE");
        for (GroupView group : groups) {
            GroupStatus best = group.best();
            table.row(
                    group.hasLeader() ? Table.Tone.PLAIN : Table.Tone.BAD,
                    Integer.toString(best.number()),
                    best.keyspace().isEmpty() ? "*" : best.keyspace(),
                    best.engine(),
                    group.hasLeader() ? best.leader() : "none",
                    Long.toString(best.term()),
                    Long.toString(best.revision()),
                    Long.toString(group.lag()),
                    Text.size(best.storeBytes()));
        }
        return table;
    }

    public static void print(List<GroupView> groups, Streams streams) throws Streams.BrokenStream {
        table(groups).print(streams);
        for (GroupView group : groups) {
            GroupStatus best = group.best();
            if (best.whyBehind().isEmpty()) continue;
            streams.line(
                    "Group %d does not have the cluster's members yet: it %s."
                            .formatted(best.number(), best.whyBehind()));
        }
    }

    /** Adds the group's fields to the open JSON object. */
    public Json fields(Json json) {
        GroupStatus best = best();
        json.field("group", best.number())
                .field("keyspace", best.keyspace())
                .field("engine", best.engine())
                .field("leader", best.leader())
                .field("term", best.term())
                .field("revision", best.revision())
                .field("lag", lag())
                .field("store_bytes", best.storeBytes())
                .field("voters", best.voters());
        return best.whyBehind().isEmpty() ? json : json.field("why_behind", best.whyBehind());
    }
}
