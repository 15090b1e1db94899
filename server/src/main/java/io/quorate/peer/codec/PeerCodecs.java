package io.quorate.peer.codec;

import io.quorate.core.engine.LeadershipCheck;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.peer.MessageKind;
import io.quorate.peer.PeerCodec;
import io.quorate.peer.paxos.PaxosCodec;
import io.quorate.peer.raft.RaftCodec;
import io.quorate.peer.v1.PeerMessage.BodyCase;
import io.quorate.replica.api.ReadBarrier;
import io.quorate.transport.Payloads;

/** The table of all kinds of messages that members send to each other. */
public final class PeerCodecs {

    private static final MessageKind<ReadBarrier> READ_BARRIER =
            new MessageKind<>(
                    ReadBarrier.class,
                    BodyCase.READ_BARRIER,
                    (wire, barrier) ->
                            wire.getReadBarrierBuilder()
                                    .setFrom(Payloads.toWire(barrier.keys().from()))
                                    .setTo(Payloads.toWire(barrier.keys().to())),
                    wire ->
                            new ReadBarrier(
                                    new KeySpan(
                                            Payloads.fromWire(wire.getReadBarrier().getFrom()),
                                            Payloads.fromWire(wire.getReadBarrier().getTo()))));

    private static final MessageKind<LeadershipCheck> LEADERSHIP_CHECK =
            new MessageKind<>(
                    LeadershipCheck.class,
                    BodyCase.LEADERSHIP_CHECK,
                    (wire, check) ->
                            wire.setLeadershipCheck(
                                    io.quorate.peer.v1.LeadershipCheck.newBuilder()
                                            .setTerm(check.term())
                                            .setRound(check.round())
                                            .setIsResponse(
                                                    check instanceof LeadershipCheck.Response)),
                    wire -> {
                        var check = wire.getLeadershipCheck();
                        return check.getIsResponse()
                                ? new LeadershipCheck.Response(check.getTerm(), check.getRound())
                                : new LeadershipCheck.Request(check.getTerm(), check.getRound());
                    });

    /** The codec for what the replicas of a consensus group send to each other. */
    private static final PeerCodec OF_GROUPS =
            new PeerCodec(
                    RaftCodec.KIND,
                    PaxosCodec.KIND,
                    LEADERSHIP_CHECK,
                    SnapshotCodec.KIND,
                    DigestCodec.DIGEST,
                    DigestCodec.HEALTH,
                    READ_BARRIER);

    /** The codec for what may be relayed to another site: a leader's messages to learners. */
    private static final PeerCodec RELAYED =
            new PeerCodec(
                    RaftCodec.KIND,
                    PaxosCodec.KIND,
                    LEADERSHIP_CHECK,
                    DigestCodec.DIGEST,
                    DigestCodec.HEALTH,
                    READ_BARRIER,
                    PlacementKinds.addressed(OF_GROUPS));

    public static final PeerCodec ALL =
            new PeerCodec(
                    RaftCodec.KIND,
                    PaxosCodec.KIND,
                    LEADERSHIP_CHECK,
                    DynamoCodec.ENVELOPE,
                    DynamoCodec.CHANGE_REQUEST,
                    SnapshotCodec.KIND,
                    DigestCodec.DIGEST,
                    DigestCodec.HEALTH,
                    READ_BARRIER,
                    PlacementKinds.addressed(OF_GROUPS),
                    PlacementKinds.PLACEMENT,
                    PlacementKinds.TXN_UPDATE,
                    StandbyKinds.MESSAGE,
                    StandbyKinds.relayed(RELAYED));

    private PeerCodecs() {}
}
