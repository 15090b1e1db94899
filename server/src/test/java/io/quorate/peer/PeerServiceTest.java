package io.quorate.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.adapter.tls.PlainPorts;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.Members;
import io.quorate.peer.codec.PeerCodecs;
import io.quorate.peer.v1.PeerFrame;
import io.quorate.peer.v1.PeerMessage;
import io.quorate.peer.v1.PeerWelcome;
import io.quorate.replica.Idle;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.api.ReplicaStatus;
import io.quorate.replica.node.DataDirStatus;
import io.quorate.replica.node.LostDiskGuard;
import io.quorate.replica.node.SingleGroupMailboxes;
import io.quorate.transport.FakeCall;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** The streams on which n2 sends to n1. */
final class PeerServiceTest {

    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");

    /** What the replica receives, except for the hellos. */
    private final List<ReplicaInput> heard = new ArrayList<>();

    private final PeerService service =
            new PeerService(
                    peers(N1, 11, new DataDirStatus.Confirmed()),
                    new SingleGroupMailboxes(new Replica()));
    private final FakeCall<PeerWelcome> call = new FakeCall<>();
    private final StreamObserver<PeerFrame> stream = service.exchange(call);

    private final class Replica implements ReplicaMailbox {
        @Override
        public void post(ReplicaInput arrival) {
            if (!(arrival instanceof ReplicaInput.PeerConnected)) heard.add(arrival);
        }

        @Override
        public ReplicaStatus status() {
            throw new AssertionError("nobody asks");
        }
    }

    private record Known(ReplicaStatus status) implements ReplicaMailbox {
        @Override
        public void post(ReplicaInput arrival) {
            throw new AssertionError("nobody leads: " + arrival);
        }
    }

    private static GrpcPeers peers(NodeId self, long incarnation, DataDirStatus footing) {
        var status =
                EngineValues.status(
                        EngineStatus.Role.FOLLOWER,
                        1,
                        Optional.empty(),
                        0,
                        0,
                        new TreeMap<>(),
                        Members.NONE);
        return new GrpcPeers(
                new EmbeddedChannel().eventLoop(),
                PlainPorts.DIALLER,
                TestNodeInfo.of(7, self, incarnation, "h:1", "", "", "raft", ""),
                new Known(new ReplicaStatus(status, 0, 0, 0, Idle.HISTORY, Idle.IN_FLIGHT)),
                () -> ClusterVersion.NEWEST,
                PeerCodecs.ALL,
                (_, _) -> Optional.empty(),
                new LostDiskGuard(self, footing, Members.NONE, 0, _ -> {}),
                TestPeers.SILENT,
                new TreeMap<>());
    }

    private static PeerFrame hello() {
        Handshake atN2 = peers(N2, 22, new DataDirStatus.Confirmed()).handshake;
        return PeerFrame.newBuilder().setHello(atN2.helloTo(N1)).build();
    }

    private static PeerFrame malformed() {
        return PeerFrame.newBuilder().addMessages(PeerMessage.getDefaultInstance()).build();
    }

    private static PeerFrame ping(long number) {
        return PeerFrame.newBuilder().setPing(number).build();
    }

    @Test
    void aPeerWhoseStreamBreaksOrEndsIsReportedGoneOnce() {
        stream.onNext(hello());
        assertEquals(List.of(), heard);
        stream.onError(Status.CANCELLED.asRuntimeException());
        stream.onError(Status.CANCELLED.asRuntimeException());
        assertEquals(List.of(new ReplicaInput.PeerClosed(N2)), heard);

        var next = new FakeCall<PeerWelcome>();
        StreamObserver<PeerFrame> again = service.exchange(next);
        again.onNext(hello());
        again.onCompleted();
        assertTrue(next.isCompleted);
        assertEquals(2, heard.size());
    }

    /** It came back before the end of its last connection was noticed. */
    @Test
    void aPeerThatComesBackIsNotGoneWhenItsFormerStreamEnds() {
        stream.onNext(hello());
        var next = new FakeCall<PeerWelcome>();
        service.exchange(next).onNext(hello());
        assertEquals(Status.Code.ABORTED, call.failure.orElseThrow().getCode());
        stream.onNext(malformed());
        stream.onError(Status.CANCELLED.asRuntimeException());
        assertEquals(List.of(), heard);
        assertEquals(1, next.responses.size());
    }

    /** The peer goes on sending there until the welcome has reached it. */
    @Test
    void aPeerThatMovesItsLinkIsHeardOnItsOldStreamUntilItEndsThat() {
        stream.onNext(hello());
        var next = new FakeCall<PeerWelcome>();
        PeerFrame.Builder moving = hello().toBuilder();
        moving.getHelloBuilder().setMovesLink(true);
        service.exchange(next).onNext(moving.build());

        stream.onNext(ping(1));
        stream.onCompleted();

        assertEquals(1, call.responses.getLast().getPong());
        assertTrue(call.isCompleted);
        assertEquals(1, next.responses.size());
        assertEquals(List.of(), heard);
    }

    @Test
    void aStreamWithAMessageThatNobodyUnderstandsEndsAndItsPeerIsGone() {
        stream.onNext(hello());
        stream.onNext(malformed());
        assertEquals(Status.Code.INVALID_ARGUMENT, call.failure.orElseThrow().getCode());
        assertEquals(List.of(new ReplicaInput.PeerClosed(N2)), heard);
        stream.onNext(ping(1));
        assertEquals(1, call.responses.size());
    }

    @Test
    void noMessageIsAcceptedBeforeAHello() {
        stream.onNext(malformed());
        assertEquals(Status.Code.INVALID_ARGUMENT, call.failure.orElseThrow().getCode());
        stream.onNext(hello());
        assertEquals(List.of(), heard);
        assertEquals(List.of(), call.responses);
    }

    /** Otherwise the responses to a peer that reads nothing would fill the memory. */
    @Test
    void pingsAreAnsweredAsLongAsSomebodyReads() {
        stream.onNext(hello());
        stream.onNext(ping(1));
        call.stopReading();
        stream.onNext(ping(2));
        call.resumeReading();
        stream.onNext(ping(3));
        assertEquals(
                List.of(0L, 1L, 3L), call.responses.stream().map(PeerWelcome::getPong).toList());
    }

    /** Not even what would end the stream of a node that does. */
    @Test
    void aNodeThatLostItsDiskIgnoresMessages() {
        var shut =
                new PeerService(
                        peers(N1, 12, new DataDirStatus.Refused(N2)),
                        new SingleGroupMailboxes(new Replica()));
        StreamObserver<PeerFrame> unheard = shut.exchange(call);
        unheard.onNext(hello());
        unheard.onNext(malformed());
        assertEquals(Optional.empty(), call.failure);
        assertEquals(List.of(), heard);
    }
}
