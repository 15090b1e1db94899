package io.quorate.adapter.grpc.peer;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.adapter.grpc.transport.Answers;
import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.peer.v1.Hello;
import io.quorate.peer.v1.PeerFrame;
import io.quorate.peer.v1.PeerGrpc;
import io.quorate.peer.v1.PeerMessage;
import io.quorate.peer.v1.PeerWelcome;
import io.quorate.replica.Arrival;
import io.quorate.replica.node.Mailboxes;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Receives what peers send to this node. A stream begins with a hello. The node refuses one from
 * another cluster, or from a member that was removed or lost its disk. A malformed message ends its
 * stream.
 */
public final class PeerService extends PeerGrpc.PeerImplBase {

    private static final Logger LOG = LoggerFactory.getLogger(PeerService.class);

    /** How many logged refusals are remembered: more than there are members. */
    private static final int TOLD_MAX = 64;

    private final GrpcPeers peers;
    private final Handshake handshake;
    private final PeerCodec codec;
    private final PeerDirectory directory;
    private final Mailboxes mailboxes;
    private final Map<NodeId, Inbound> open = new TreeMap<>();
    private final Set<Integer> told = new TreeSet<>();

    public PeerService(GrpcPeers peers, Mailboxes mailboxes) {
        this.peers = peers;
        this.handshake = peers.handshake();
        this.codec = peers.codec();
        this.directory = peers.directory();
        this.mailboxes = mailboxes;
    }

    @Override
    public StreamObserver<PeerFrame> exchange(StreamObserver<PeerWelcome> responses) {
        return new Inbound((ServerCallStreamObserver<PeerWelcome>) responses);
    }

    /** Ends the streams of all peers. */
    public void stop() {
        Status why = Status.UNAVAILABLE.withDescription("the member is stopping");
        List.copyOf(open.values()).forEach(stream -> stream.refuse(why));
    }

    /**
     * Logs why a hello was refused, but only once for each reason, because the sender tries again
     * and again. Only a hash is remembered, because strangers choose the length of the text.
     */
    private void tell(String from, String objection) {
        if (told.size() >= TOLD_MAX) told.clear();
        if (!told.add(Objects.hash(from, objection))) return;
        LOG.warn("hello from '{}' refused: {}", from, objection);
    }

    /** One stream from a peer. On the loop. */
    private final class Inbound implements StreamObserver<PeerFrame> {

        private final ServerCallStreamObserver<PeerWelcome> responses;
        private Optional<NodeId> from = Optional.empty();
        private boolean isOver;

        private Inbound(ServerCallStreamObserver<PeerWelcome> responses) {
            this.responses = responses;
        }

        @Override
        public void onNext(PeerFrame frame) {
            if (isOver) return;
            if (from.isPresent()) {
                take(frame, from.get());
                if (frame.getPing() != 0 && !isOver) pong(frame.getPing());
            } else {
                greet(frame);
            }
        }

        private void take(PeerFrame frame, NodeId peer) {
            if (!peers.belonging().takesPart()) return;
            directory.probes().received(peer, frame);
            try {
                for (PeerMessage message : frame.getMessagesList()) {
                    if (message.getGroup() <= 0) throw new MalformedMessage("it names no group");
                    mailboxes.post(
                            new GroupId(message.getGroup()),
                            new Arrival.FromPeer(peer, codec.decode(message)));
                }
            } catch (MalformedMessage malformed) {
                LOG.warn("malformed message from {}: {}", peer, malformed.getMessage());
                refuse(Status.INVALID_ARGUMENT.withDescription(malformed.getMessage()));
            }
        }

        /**
         * Answers a ping, unless the peer does not read its stream. So the waiting bytes stay
         * bounded.
         */
        private void pong(long ping) {
            if (!responses.isReady()) return;
            responses.onNext(PeerWelcome.newBuilder().setPong(ping).build());
        }

        private void greet(PeerFrame frame) {
            if (!frame.hasHello()) {
                refuse(Status.INVALID_ARGUMENT.withDescription("the first frame has no hello"));
                return;
            }
            Hello hello = frame.getHello();
            Optional<String> objection = handshake.whyNotWelcome(hello);
            if (objection.isPresent()) {
                tell(hello.getFrom(), objection.get());
                refuse(Status.FAILED_PRECONDITION.withDescription(objection.get()));
                return;
            }
            NodeId peer = new NodeId(hello.getFrom());
            from = Optional.of(peer);
            int clusterVersion = Handshake.clusterVersion(hello);
            directory.announced(peer, hello.getClientAddress(), hello.getIncarnation());
            directory.understands(peer, clusterVersion);
            directory.inZone(peer, hello.getZone());
            directory.holdsAtMost(peer, hello.getStoresMax());
            if (hello.getMovedFrom().isEmpty()) {
                peers.met(peer, hello.getPeerAddress());
            } else {
                peers.moved(peer, hello.getMovedFrom(), hello.getPeerAddress());
            }
            mailboxes.postAll(new Arrival.Met(peer, hello.getIncarnation(), clusterVersion));
            Inbound before = open.put(peer, this);
            if (before != null) before.replace();
            responses.onNext(handshake.welcome());
        }

        /** Ends the stream because the same peer has opened a newer one. The peer is not gone. */
        private void replace() {
            isOver = true;
            Answers.fail(
                    responses, Status.ABORTED.withDescription("replaced").asRuntimeException());
        }

        private void refuse(Status status) {
            over();
            Answers.fail(responses, status.asRuntimeException());
        }

        private void over() {
            if (isOver) return;
            isOver = true;
            if (from.isPresent() && open.remove(from.get(), this)) {
                mailboxes.postAll(new Arrival.PeerClosed(from.get()));
            }
        }

        @Override
        public void onError(Throwable cause) {
            over();
        }

        @Override
        public void onCompleted() {
            if (isOver) return;
            over();
            responses.onCompleted();
        }
    }
}
