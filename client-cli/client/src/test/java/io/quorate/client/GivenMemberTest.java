package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.core.Reason;
import io.quorate.fake.Behaviour;
import io.quorate.fake.FakeMember;
import io.quorate.fake.TcpProxy;
import io.quorate.wire.Address;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/** Calls for one member. These members forward nothing, as those of earlier releases. */
@Timeout(60)
final class GivenMemberTest extends ClientCases {

    private KvClient through(String address) {
        return client(Duration.ofSeconds(20), List.of(address));
    }

    @Test
    void eachMemberIsReachedThroughABalancer() {
        try (var balancer = cluster.hideBehindBalancer()) {
            KvClient client = through(balancer.address());
            for (String id : List.of("n3", "n1", "n2", "n3")) {
                MemberStatus status =
                        client.atMember(id).statusAsync(cluster.announced.get(id)).join();
                assertEquals(id, status.header().node());
            }
        }
    }

    @Test
    void anAnnouncedAddressThatNeverAnswersDoesNotHideItsMember() throws IOException {
        try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var balancer = cluster.hideBehindBalancer()) {
            KvClient n3 = through(balancer.address()).atMember("n3");
            MemberStatus status = n3.statusAsync("127.0.0.1:" + silent.getLocalPort()).join();
            assertEquals("n3", status.header().node());
        }
    }

    @Test
    void theResponseOfAnotherMemberIsNotTaken() {
        String address = cluster.member(1).address();
        var taken = through(address).atMember("n2").snapshotsOf(address).takePart();

        Throwable failed = assertThrows(CompletionException.class, taken::join).getCause();

        var why = assertInstanceOf(NotDoneException.class, failed);
        assertEquals(Reason.UNREACHABLE, why.reason());
        assertEquals(address + ": n1 answers there", why.facts());
        assertEquals(0, cluster.snapshotsHeld.get());
    }

    @Test
    void aSnapshotIsReleasedWhereItWasTakenAlsoOnANewConnection() {
        try (var balancer = cluster.hideBehindBalancer()) {
            MemberSnapshots snapshots = through(balancer.address()).snapshotsOf(balancer.address());
            String node = snapshots.takePart().join().header().node();
            FakeMember taker = cluster.member(Integer.parseInt(node.substring(1)));
            taker.kill();
            taker.start();

            snapshots.release(KEY).join();

            assertEquals(1, taker.requests());
        }
    }

    @Test
    void aBalancerThatFirstLeadsToADeadAndToAFrozenMemberIsAskedAgain() throws IOException {
        cluster.member(1).kill();
        try (var frozen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var balancer =
                        TcpProxy.roundRobin(
                                List.of(
                                        cluster.member(1).address(),
                                        "127.0.0.1:" + frozen.getLocalPort(),
                                        cluster.member(3).address()))) {
            MemberStatus status =
                    through(balancer.address()).statusAsync(balancer.address()).join();
            assertEquals("n3", status.header().node());
        }
    }

    @Test
    void aMemberThatHasReturnedAnswersTheFirstRequest() {
        FakeMember member = cluster.member(2);
        KvClient client = client();
        for (int i = 0; i < 10; i++) {
            member.kill();
            if (i % 2 == 0) {
                assertThrows(CompletionException.class, client.statusAsync(member.address())::join);
            }
            member.start();
            assertEquals("n2", client.statusAsync(member.address()).join().header().node());
        }
    }

    @Test
    void aPromotionOrRecoveryWhoseResponseIsLostIsUnknownAndIsNotRepeated() {
        FakeMember member = cluster.member(2);
        var n2 = new Standby.Member("n2", member.address(), Standby.State.UP);
        Standby standby = client().standby();
        List<Executable> changes =
                List.of(
                        () -> standby.promote("west", n2, Standby.Mode.WHOLE),
                        () -> standby.recover(List.of("n1"), n2, Standby.Mode.WHOLE, false));
        for (Executable change : changes) {
            standby.recover(List.of("n1"), n2, Standby.Mode.DRY_RUN, false);
            int before = member.requests();
            member.script(new Behaviour.ServeAndCut());

            assertThrows(OutcomeUnknownException.class, change);

            assertEquals(before + 1, member.requests());
        }
    }

    @Test
    void aLookupThatAnotherHasOvertakenClosesItsConnection() throws IOException {
        FakeMember n2 = cluster.member(2);
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (var slow = new ServerSocket(0, 0, loopback)) {
            String address = "127.0.0.1:" + slow.getLocalPort();
            KvClient client = through(address);
            var status = client.atMember("n2").statusAsync(address);
            try (Socket late = slow.accept();
                    var member = new Socket(loopback, Address.parse(n2.address()).port())) {
                var _ = client.atMember("absent").statusAsync(n2.address());
                assertEquals("n2", status.join().header().node());

                late.setSoTimeout(10_000);
                Thread.startVirtualThread(() -> isClosedAfterCopy(member, late));
                assertTrue(isClosedAfterCopy(late, member), "the second connection stays open");
            }
        }
    }

    /** Copies until a socket is closed, or until the timeout of the first. */
    private static boolean isClosedAfterCopy(Socket from, Socket to) {
        try {
            from.getInputStream().transferTo(to.getOutputStream());
            return true;
        } catch (IOException ended) {
            return !(ended instanceof SocketTimeoutException);
        }
    }

    @Test
    void callsAtTheSameTimeShareTheirConnection() {
        FakeMember member = cluster.member(2);
        KvClient client = client();

        var asked = Stream.generate(() -> client.statusAsync(member.address())).limit(200).toList();

        asked.forEach(status -> assertEquals("n2", status.join().header().node()));
        assertTrue(member.accepted() <= 4, "connections: " + member.accepted());
    }
}
