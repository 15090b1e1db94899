package io.quorate.replica.placement;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Usage;
import io.quorate.core.directory.ReplicaSetSync;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.planner.DiskUsage;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;
import io.quorate.replica.placement.PlacementMessage.Contents;
import io.quorate.replica.placement.PlacementMessage.Leadership;
import io.quorate.replica.placement.PlacementMessage.ReplicaReport;
import io.quorate.replica.placement.PlacementMessage.Report;
import io.quorate.replica.placement.PlacementMessage.TransferLeadership;

import java.util.Optional;
import java.util.TreeSet;

/** Encodes the messages about placed groups: one byte for the kind, and the fields in order. */
public final class PlacementCodec {

    /** The kinds of messages. New ones go at the end. */
    private enum Kind {
        REPORT,
        TRANSFER_LEADERSHIP
    }

    private PlacementCodec() {}

    public static Bytes encode(PlacementMessage message) {
        var to = new RowWriter(message.bytes());
        switch (message) {
            case Report(DiskUsage disk, boolean knowsFirstLeader, var replicas) -> {
                to.choice(Kind.REPORT)
                        .varint(disk.usedBytes())
                        .varint(disk.freeBytes())
                        .flag(knowsFirstLeader);
                to.map(
                        replicas,
                        (group, its) ->
                                to.varint(group.value())
                                        .varint(its.storeBytes())
                                        .optional(its.leadership(), leader -> write(to, leader)));
            }
            case TransferLeadership(NodeId node) -> to.choice(Kind.TRANSFER_LEADERSHIP).node(node);
        }
        return to.done();
    }

    private static void write(RowWriter to, Leadership leader) {
        to.varint(leader.term()).optional(leader.contents(), contents -> write(to, contents));
        to.varint(leader.rightsVersion()).varint(leader.move()).choice(leader.progress());
        to.list(leader.voters(), to::node);
    }

    private static void write(RowWriter to, Contents contents) {
        contents.limits().write(to);
        to.varint(contents.usage().keys())
                .varint(contents.usage().bytes())
                .varint(contents.revision());
    }

    /** Decodes a message; empty if the bytes are malformed. */
    public static Optional<PlacementMessage> decode(Bytes bytes) {
        return RowReader.untrusted(bytes, PlacementCodec::message);
    }

    private static PlacementMessage message(RowReader from) {
        return switch (from.choice(Kind.values())) {
            case REPORT ->
                    new Report(
                            new DiskUsage(from.varint(), from.varint()),
                            from.flag(),
                            from.map(
                                    () -> new GroupId(from.intVarint()),
                                    () ->
                                            new ReplicaReport(
                                                    from.varint(),
                                                    from.optional(() -> leadership(from)))));
            case TRANSFER_LEADERSHIP -> new TransferLeadership(from.node());
        };
    }

    private static Leadership leadership(RowReader from) {
        return new Leadership(
                from.varint(),
                from.optional(() ->
                        new Contents(
                                KeyspaceLimits.read(from),
                                new Usage(from.varint(), from.varint()),
                                from.varint())),
                from.varint(),
                from.varint(),
                from.choice(ReplicaSetSync.Progress.values()),
                new TreeSet<>(from.list(Members.MEMBERS_MAX, from::node)));
    }
}
