package io.quorate.simulation.check;

import io.quorate.adapter.grpc.digest.DigestCodec;
import io.quorate.adapter.grpc.dynamo.DynamoCodec;
import io.quorate.adapter.grpc.paxos.PaxosCodec;
import io.quorate.adapter.grpc.peer.MalformedMessage;
import io.quorate.adapter.grpc.peer.PeerCodec;
import io.quorate.adapter.grpc.raft.RaftCodec;
import io.quorate.adapter.grpc.snapshot.SnapshotCodec;
import io.quorate.core.InvariantViolation;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.PeerMessage;
import io.quorate.simulation.world.GroupMessage;

import java.util.List;

/** Encodes and decodes some of the messages as the wire does, and demands that nothing changes. */
public final class CodecCheck {

    private final PeerCodec codec =
            new DynamoCodec(new DigestCodec(new SnapshotCodec(new PaxosCodec(new RaftCodec()))));
    private final int everyNth;
    private long messages;

    /**
     * @param everyNth of the messages is checked; 0 for none
     */
    public CodecCheck(int everyNth) {
        this.everyNth = everyNth;
    }

    public void check(List<GroupMessage> sent) {
        if (everyNth == 0) return;
        for (GroupMessage each : sent) {
            if (++messages % everyNth == 0) check(each.group(), each.message());
        }
    }

    private void check(GroupId group, PeerMessage message) {
        try {
            PeerMessage back = codec.decode(codec.encode(group, message));
            InvariantViolation.require(
                    back.equals(message), "the wire makes %s of %s", back, message);
        } catch (MalformedMessage malformed) {
            throw new InvariantViolation("the wire refuses " + message, malformed);
        }
    }
}
