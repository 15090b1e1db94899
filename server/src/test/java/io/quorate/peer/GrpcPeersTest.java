package io.quorate.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.EventLoop;
import io.quorate.adapter.tls.PlainPorts;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;
import io.quorate.peer.codec.PeerCodecs;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.api.ReplicaStatus;
import io.quorate.replica.node.DataDirStatus;
import io.quorate.replica.node.LostDiskGuard;
import io.quorate.transport.TestEventLoop;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.Optional;
import java.util.TreeMap;

/**
 * The members of a log, as it may hold them: an earlier version admitted addresses that nobody can
 * dial.
 */
class GrpcPeersTest {

    /** Nobody says hello, and this node does not lead. */
    private static final class Deaf implements ReplicaMailbox {

        @Override
        public void post(ReplicaInput arrival) {
            throw new AssertionError(arrival.toString());
        }

        @Override
        public ReplicaStatus status() {
            throw new AssertionError("nobody said hello");
        }
    }

    @Test
    @Timeout(60)
    void aMemberThatNobodyCanDialIsLeftAloneAndTheOthersAreDialled() throws InterruptedException {
        var oneLoop = new TestEventLoop();
        EventLoop loop = oneLoop.loop;
        var self =
                TestNodeInfo.of(
                        1, new NodeId("n1"), 1, "127.0.0.1:1", "127.0.0.1:2", "", "raft", "");
        var peers =
                new GrpcPeers(
                        loop,
                        PlainPorts.DIALLER,
                        self,
                        new Deaf(),
                        () -> 2,
                        PeerCodecs.ALL,
                        (_, _) -> Optional.empty(),
                        new LostDiskGuard(
                                self.node(),
                                new DataDirStatus.Confirmed(),
                                Members.NONE,
                                0,
                                _ -> {}),
                        TestPeers.SILENT,
                        new TreeMap<>());
        var members = new TreeMap<NodeId, String>();
        members.put(new NodeId("n1"), "127.0.0.1:2");
        members.put(new NodeId("n2"), "kv_2:7201");
        members.put(new NodeId("n3"), "[::1]:1");
        members.put(new NodeId("n4"), "%zz:-1");
        members.put(new NodeId("n5"), "");
        try {
            var linked =
                    loop.submit(
                                    () -> {
                                        peers.connect(Members.ofVoters(members));
                                        peers.onHello(new NodeId("n6"), "kv_6:7201");
                                        peers.onHello(new NodeId("n7"), "[::1]:1");
                                        return peers.linked();
                                    })
                            .sync()
                            .getNow();
            assertEquals("[n3, n7]", linked.toString());
        } finally {
            loop.submit(peers::close).sync();
            oneLoop.close();
        }
    }
}
