package io.quorate.adapter.grpc;

import io.quorate.adapter.grpc.digest.DigestCodec;
import io.quorate.adapter.grpc.dynamo.DynamoCodec;
import io.quorate.adapter.grpc.paxos.PaxosCodec;
import io.quorate.adapter.grpc.peer.PeerCodec;
import io.quorate.adapter.grpc.raft.RaftCodec;
import io.quorate.adapter.grpc.snapshot.SnapshotCodec;

/** The table of all kinds of messages that members send to each other. */
public final class PeerCodecs {

    public static final PeerCodec ALL =
            new PeerCodec(
                    RaftCodec.KIND,
                    PaxosCodec.KIND,
                    DynamoCodec.ENVELOPE,
                    DynamoCodec.CHANGE_REQUEST,
                    SnapshotCodec.KIND,
                    DigestCodec.DIGEST,
                    DigestCodec.HEALTH);

    private PeerCodecs() {}
}
