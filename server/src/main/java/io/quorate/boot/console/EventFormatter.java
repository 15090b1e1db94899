package io.quorate.boot.console;

import io.quorate.boot.console.RecentEvents.Kind;
import io.quorate.core.NodeId;
import io.quorate.core.command.DigestVerdict;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaObserver;
import io.quorate.replica.digest.DigestEvent;
import io.quorate.replica.snapshot.SnapshotEvent;

import java.util.stream.Collectors;

/** Describes each event of a replica in one sentence, for the console. On the loop. */
public final class EventFormatter implements ReplicaObserver {

    private final GroupId group;
    private final EngineKind engine;
    private final RecentEvents events;
    private boolean isStalled;

    public EventFormatter(GroupId group, EngineKind engine, RecentEvents events) {
        this.engine = engine;
        this.group = group;
        this.events = events;
    }

    @Override
    public void event(Event event) {
        switch (event) {
            case Event.RoleChanged _, Event.MalformedMessage _ -> {}
            case Event.LeaderChanged(long term, var leader) ->
                    add(
                            Kind.ELECTION,
                            leader.map(node -> node + " leads in " + round(term))
                                    .orElse("this node knows no leader"));
            case Event.CampaignBegan(long term, String why) ->
                    add(
                            Kind.ELECTION,
                            "this node stands for election in " + round(term) + ": " + why);
            case Event.SteppedDown(long term, String why) ->
                    add(Kind.ELECTION, "this node stepped down in " + round(term) + ": " + why);
            case Event.TransferBegan(_, NodeId to) ->
                    add(Kind.ELECTION, "this node hands over the leadership to " + to);
            case Event.TransferFailed(_, NodeId to) ->
                    add(
                            Kind.ELECTION,
                            "this node could not hand over the leadership to " + to + " in time");
            case Event.MembersChanged(_, Members members) -> add(Kind.MEMBERS, describe(members));
            case Event.Removed(NodeId by) ->
                    add(Kind.ALARM, by + " reports that this node was removed from the cluster");
            case Event.HoleFound _ ->
                    add(
                            Kind.ALARM,
                            "the journal has lost records: the other members send them again");
            case Event.Repaired _ -> add(Kind.MEMBERS, "the journal is complete again");
        }
    }

    private static String describe(Members members) {
        String names =
                members.members().stream()
                        .map(member -> member.id().name())
                        .collect(Collectors.joining(", "));
        return switch (members.phase()) {
            case SETTLED -> "the members are " + names;
            case CATCHING_UP -> "the members are changing; now they are " + names;
            case JOINT -> "old and new members decide together: " + names;
        };
    }

    @Override
    public void snapshot(SnapshotEvent event) {
        switch (event) {
            case SnapshotEvent.Taken taken ->
                    add(Kind.SNAPSHOT, "this node took a snapshot at entry " + taken.index());
            case SnapshotEvent.NotTaken _ ->
                    add(Kind.ALARM, "this node could not take a snapshot: see its log");
            case SnapshotEvent.SendingBegan began ->
                    add(Kind.SNAPSHOT, "this node sends " + began.to() + " a snapshot");
            case SnapshotEvent.Sent sent ->
                    add(Kind.SNAPSHOT, sent.to() + " has the snapshot of entry " + sent.index());
            case SnapshotEvent.NotSent(NodeId to, String why) ->
                    add(Kind.SNAPSHOT, to + " did not get a snapshot: " + why);
            case SnapshotEvent.ReceivingBegan began ->
                    add(Kind.SNAPSHOT, began.from() + " sends this node a snapshot");
            case SnapshotEvent.CorruptFile damaged ->
                    add(
                            Kind.SNAPSHOT,
                            damaged.from() + " sent a damaged file; this node asks for it again");
            case SnapshotEvent.Installed installed ->
                    add(
                            Kind.SNAPSHOT,
                            "this node has installed a snapshot of entry "
                                    + installed.index()
                                    + " from "
                                    + installed.from());
            case SnapshotEvent.NotInstalled(NodeId from, String why) ->
                    add(
                            Kind.SNAPSHOT,
                            "this node did not install a snapshot from " + from + ": " + why);
        }
    }

    @Override
    public void digest(DigestEvent event) {
        switch (event) {
            case DigestEvent.Compared(_, DigestVerdict verdict) -> compared(verdict);
            case DigestEvent.Quarantined _ ->
                    add(
                            Kind.ALARM,
                            "this node's data is wrong: it serves no reads until the data is"
                                    + " replaced");
            case DigestEvent.Cleared _ -> add(Kind.SNAPSHOT, "this node has found its data sound");
            case DigestEvent.Replaced _ -> add(Kind.SNAPSHOT, "this node has sound data again");
            case DigestEvent.Scrubbed scrubbed -> {
                switch (scrubbed.result()) {
                    case INTACT, ABORTED -> {}
                    case CORRUPT ->
                            add(
                                    Kind.ALARM,
                                    "the store is damaged: some rows differ from what this node"
                                            + " wrote");
                }
            }
        }
    }

    private void compared(DigestVerdict verdict) {
        switch (verdict) {
            case DigestVerdict.Consistent _ -> {}
            case DigestVerdict.Corrupt(var nodes, _) ->
                    add(Kind.ALARM, "these members have other data than the majority: " + nodes);
            case DigestVerdict.Diverged _ ->
                    add(
                            Kind.ALARM,
                            "the members have different data and no majority agrees: the cluster"
                                    + " takes no writes");
        }
    }

    @Override
    public void applied(int entries, long appliedIndex) {
        isStalled = false;
    }

    @Override
    public void storeStalled() {
        if (!isStalled) add(Kind.ALARM, "the store is busy: committed entries wait to be applied");
        isStalled = true;
    }

    @Override
    public void failed(Failure failure, int requests) {}

    /** Records an event. Other groups than 1 record only alarms, or they would flood the list. */
    private void add(Kind kind, String text) {
        if (group.isFirst()) events.add(kind, text);
        else if (kind == Kind.ALARM) events.add(kind, "group " + group.value() + ": " + text);
    }

    private String round(long number) {
        return engine.roundWord() + " " + number;
    }
}
