package io.quorate.boot;

import io.quorate.boot.Happenings.Kind;
import io.quorate.core.NodeId;
import io.quorate.core.command.DigestVerdict;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.replica.Failure;
import io.quorate.replica.Observer;
import io.quorate.replica.digest.DigestEvent;
import io.quorate.replica.snapshot.SnapshotEvent;

import java.util.stream.Collectors;

/** Describes each event of a replica in one sentence, for the console. On the loop. */
final class Sentences implements Observer {

    private final GroupId group;
    private final EngineKind engine;
    private final Happenings happenings;
    private boolean isStalled;

    Sentences(GroupId group, EngineKind engine, Happenings happenings) {
        this.engine = engine;
        this.group = group;
        this.happenings = happenings;
    }

    @Override
    public void event(Event event) {
        switch (event) {
            case Event.RoleChanged _, Event.MalformedMessage _ -> {}
            case Event.LeaderChanged(long term, var leader) ->
                    tell(
                            Kind.ELECTION,
                            leader.map(node -> node + " leads in " + round(term))
                                    .orElse("this node knows no leader"));
            case Event.CampaignBegan(long term, String why) ->
                    tell(
                            Kind.ELECTION,
                            "this node stands for election in " + round(term) + ": " + why);
            case Event.SteppedDown(long term, String why) ->
                    tell(Kind.ELECTION, "this node stepped down in " + round(term) + ": " + why);
            case Event.HandOverBegan(_, NodeId to) ->
                    tell(Kind.ELECTION, "this node hands over the leadership to " + to);
            case Event.HandOverFailed(_, NodeId to) ->
                    tell(
                            Kind.ELECTION,
                            "this node could not hand over the leadership to " + to + " in time");
            case Event.MembersChanged(_, Members members) -> tell(Kind.MEMBERS, sentence(members));
            case Event.Removed(NodeId by) ->
                    tell(Kind.ALARM, by + " reports that this node was removed from the cluster");
            case Event.HoleFound _ ->
                    tell(
                            Kind.ALARM,
                            "the journal has lost records: the other members send them again");
            case Event.Mended _ -> tell(Kind.MEMBERS, "the journal is complete again");
        }
    }

    private static String sentence(Members members) {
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
                    tell(Kind.SNAPSHOT, "this node took a snapshot at entry " + taken.index());
            case SnapshotEvent.NotTaken _ ->
                    tell(Kind.ALARM, "this node could not take a snapshot: see its log");
            case SnapshotEvent.SendingBegan began ->
                    tell(Kind.SNAPSHOT, "this node sends " + began.to() + " a snapshot");
            case SnapshotEvent.Sent sent ->
                    tell(Kind.SNAPSHOT, sent.to() + " has the snapshot of entry " + sent.index());
            case SnapshotEvent.NotSent(NodeId to, String why) ->
                    tell(Kind.SNAPSHOT, to + " did not get a snapshot: " + why);
            case SnapshotEvent.ReceivingBegan began ->
                    tell(Kind.SNAPSHOT, began.from() + " sends this node a snapshot");
            case SnapshotEvent.DamagedFile damaged ->
                    tell(
                            Kind.SNAPSHOT,
                            damaged.from() + " sent a damaged file; this node asks for it again");
            case SnapshotEvent.Installed installed ->
                    tell(
                            Kind.SNAPSHOT,
                            "this node has installed a snapshot of entry "
                                    + installed.index()
                                    + " from "
                                    + installed.from());
            case SnapshotEvent.NotInstalled(NodeId from, String why) ->
                    tell(
                            Kind.SNAPSHOT,
                            "this node did not install a snapshot from " + from + ": " + why);
        }
    }

    @Override
    public void digest(DigestEvent event) {
        switch (event) {
            case DigestEvent.Compared(_, DigestVerdict verdict) -> compared(verdict);
            case DigestEvent.Condemned _ ->
                    tell(
                            Kind.ALARM,
                            "this node's data is wrong: it serves no reads until the data is"
                                    + " replaced");
            case DigestEvent.Acquitted _ ->
                    tell(Kind.SNAPSHOT, "this node has found its data sound");
            case DigestEvent.Replaced _ -> tell(Kind.SNAPSHOT, "this node has sound data again");
            case DigestEvent.Scrubbed scrubbed -> {
                switch (scrubbed.result()) {
                    case SOUND, BROKEN_OFF -> {}
                    case ROTTEN ->
                            tell(
                                    Kind.ALARM,
                                    "the store is damaged: some rows differ from what this node"
                                            + " wrote");
                }
            }
        }
    }

    private void compared(DigestVerdict verdict) {
        switch (verdict) {
            case DigestVerdict.Alike _ -> {}
            case DigestVerdict.Unsound(var nodes, _) ->
                    tell(Kind.ALARM, "these members have other data than the majority: " + nodes);
            case DigestVerdict.Divided _ ->
                    tell(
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
        if (!isStalled) tell(Kind.ALARM, "the store is busy: committed entries wait to be applied");
        isStalled = true;
    }

    @Override
    public void failed(Failure failure, int requests) {}

    /** The everyday events of many groups would push everything else out of sight. */
    private void tell(Kind kind, String text) {
        if (group.isFirst()) happenings.add(kind, text);
        else if (kind == Kind.ALARM) happenings.add(kind, "group " + group.value() + ": " + text);
    }

    private String round(long number) {
        return engine.roundWord() + " " + number;
    }
}
