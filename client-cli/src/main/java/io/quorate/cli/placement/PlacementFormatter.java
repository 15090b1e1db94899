package io.quorate.cli.placement;

import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.cli.status.PlacedGroups;
import io.quorate.client.Placement;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Formats the replica placement (which members store which groups) as text and as JSON. */
final class PlacementFormatter {

    private PlacementFormatter() {}

    static void print(Placement.Status status, Streams streams) throws IOException {
        members(status).print(streams);
        streams.line("");
        if (status.groupsAndRings().isEmpty())
            streams.line("no group is placed: see 'kvctl keyspace create --copies'");
        else map(status).print(streams);
        List<String> notes = new ArrayList<>();
        status.groups().stream()
                .filter(Placement.Group::isLost)
                .map(PlacedGroups::whySilent)
                .forEach(notes::add);
        for (Placement.Group group : status.groupsAndRings()) note(group).ifPresent(notes::add);
        if (status.isPaused()) notes.add("the planner is paused");
        if (status.voters() > 0) notes.add(voters(status.voters()));
        if (!notes.isEmpty()) streams.line("");
        for (String note : notes) streams.line(note);
    }

    static String voters(int voters) {
        return voters == 0
                ? "the planner keeps no number of voters in group 1"
                : "the planner keeps " + voters + " voters in group 1";
    }

    private static Table members(Placement.Status status) {
        var table =
                new Table("ID", "STATE", "ZONE", "HOST", "GROUP 1", "REPLICAS", "LEADERS", "DISK");
        for (Placement.Member member : status.members()) {
            List<Placement.Group> held = status.groupsOn(member.id());
            table.row(
                    member.isUp() ? Table.Tone.PLAIN : Table.Tone.BAD,
                    member.id(),
                    (member.isUp() ? "up" : "down") + (member.isDraining() ? ", draining" : ""),
                    member.zone(),
                    member.host(),
                    member.isVoter() ? "voter" : "learner",
                    Integer.toString(held.size()),
                    Long.toString(
                            held.stream()
                                    .filter(group -> group.leader().equals(member.id()))
                                    .count()),
                    member.isUp() ? member.diskPercent() + "%" : "");
        }
        return table;
    }

    private static Table map(Placement.Status status) {
        var table = new Table("GROUP", "KEYSPACE", "COPIES", "STORE");
        List<String> up =
                status.members().stream()
                        .filter(Placement.Member::isUp)
                        .map(Placement.Member::id)
                        .toList();
        for (Placement.Group group : status.groupsAndRings()) {
            long live =
                    group.replicas().stream()
                            .filter(id -> up.contains(id) && !group.learners().contains(id))
                            .count();
            table.row(
                    live < group.copies()
                                    || (group.leader().isEmpty() && !status.rings().contains(group))
                            ? Table.Tone.BAD
                            : Table.Tone.PLAIN,
                    Integer.toString(group.number()),
                    group.keyspace(),
                    live + "/" + group.copies(),
                    group.leader().isEmpty()
                                    && group.storeBytes() == 0
                                    && !status.rings().contains(group)
                            ? "unknown"
                            : Text.size(group.storeBytes()));
        }
        for (Placement.Member member : status.members())
            table.addColumn(
                    member.id(),
                    status.groupsAndRings().stream()
                            .map(group -> cell(group, member.id()))
                            .toList());
        return table;
    }

    private static String cell(Placement.Group group, String member) {
        Optional<Placement.Move> move = group.move().filter(open -> !open.isCancelled());
        if (move.filter(active -> active.to().equals(member)).isPresent()) return "+";
        if (!group.replicas().contains(member)) return ".";
        String follower = group.learners().contains(member) ? "s" : "o";
        String role = group.leader().equals(member) ? "L" : follower;
        return move.filter(active -> active.from().equals(member)).isPresent() ? role + "-" : role;
    }

    /**
     * A status line for a group. If the group needs a replica move that cannot start, the line says
     * why. Otherwise it describes the move in progress. Empty if neither applies.
     */
    static Optional<String> note(Placement.Group group) {
        String name = "group " + group.number();
        return group.obstacle()
                .map(obstacle ->
                        name + " needs a move (" + obstacle.reason() + "), but " + obstacle.why())
                .or(() ->
                        group.move().map(move -> name + " " + describe(move, group.storeBytes())));
    }

    private static String describe(Placement.Move move, long storeBytes) {
        String what = "moves from " + move.from() + " to " + move.to();
        if (move.from().isEmpty()) what = "gains a replica on " + move.to();
        if (move.to().isEmpty()) what = "loses its replica on " + move.from();
        String stage = move.isCancelled() ? "cancelled" : move.stage();
        if (stage.equals("copying"))
            stage += ", " + Text.size(move.copiedBytes()) + " of " + Text.size(storeBytes);
        return what
                + " ("
                + move.reason()
                + "): "
                + stage
                + ", for "
                + move.age().toSeconds()
                + "s";
    }

    static void fields(Json json, Placement.Status status) {
        json.objects("members", status.members(), member -> fields(json, member))
                .objects(
                        "groups",
                        status.groups(),
                        group -> {
                            fields(json, group);
                            if (group.isLost()) json.field("lost", true);
                        })
                .objects("rings", status.rings(), ring -> fields(json, ring))
                .field("paused", status.isPaused())
                .field("voters", status.voters())
                .header(status.header());
    }

    private static void fields(Json json, Placement.Member member) {
        json.field("id", member.id())
                .field("site", member.site())
                .field("zone", member.zone())
                .field("host", member.host())
                .field("up", member.isUp())
                .field("voter", member.isVoter())
                .field("draining", member.isDraining())
                .field("disk_percent", member.diskPercent());
    }

    private static void fields(Json json, Placement.Group group) {
        json.field("group", group.number())
                .field("keyspace", group.keyspace())
                .field("copies", group.copies())
                .field("replicas", group.replicas())
                .field("learners", group.learners())
                .field("leader", group.leader())
                .field("store_bytes", group.storeBytes());

        group.move()
                .ifPresent(move ->
                        json.object("move")
                                .field("from", move.from())
                                .field("to", move.to())
                                .field("reason", move.reason())
                                .field("cancelled", move.isCancelled())
                                .field("stage", move.stage())
                                .field("copied_bytes", move.copiedBytes())
                                .field("age_ms", move.age().toMillis())
                                .end());
        group.obstacle()
                .ifPresent(obstacle ->
                        json.object("obstacle")
                                .field("reason", obstacle.reason())
                                .field("why", obstacle.why())
                                .end());
    }
}
