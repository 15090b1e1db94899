package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.fake.Behaviour;
import io.quorate.fake.TcpProxy;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.OperationOutcome;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** A client with one address leaves a member that cannot work by a new connection. */
@Timeout(60)
@Tag("slow")
final class BalancedAddressTest extends ClientCases {

    private KvClient through(TcpProxy balancer) {
        return client(Duration.ofSeconds(20), List.of(balancer.address()));
    }

    private static String reader(KvClient client) {
        return client.get(KEY).header().node();
    }

    @Test
    void afterAnUnknownOutcomeTheNextCallReachesAnotherMember() {
        try (var balancer = TcpProxy.roundRobin(cluster.addresses().subList(0, 2))) {
            KvClient client = through(balancer);
            String first = reader(client);
            cluster.member(Integer.parseInt(first.substring(1)))
                    .script(
                            new Behaviour.Refuse(
                                    ErrorReason.OUTCOME_UNKNOWN, OperationOutcome.UNKNOWN, "", 0));

            assertThrows(OutcomeUnknownException.class, () -> client.put(KEY, VALUE));

            assertNotEquals(first, reader(client));
        }
    }

    @Test
    void aCallAndAPipelineLeaveAMemberThatIsNeverReady() {
        for (int i = 0; i < 10_000; i++)
            cluster.member(1).script(Behaviour.refuse(ErrorReason.NO_LEADER));
        try (var balancer = TcpProxy.roundRobin(cluster.addresses().subList(0, 2))) {
            KvClient client = through(balancer);
            assertEquals("n2", reader(client));
            try (Pipeline pipeline = client.pipeline()) {
                assertEquals("n2", pipeline.get(KEY).join().header().node());
            }
        }
    }

    @Test
    void aConnectionToAFrozenMemberIsGivenUp() throws IOException {
        try (var frozen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var balancer =
                        TcpProxy.roundRobin(
                                List.of(
                                        "127.0.0.1:" + frozen.getLocalPort(),
                                        cluster.member(1).address()))) {
            assertEquals("n1", through(balancer).put(KEY, VALUE).header().node());
        }
    }

    @Test
    void readsReturnToTheNearestMemberWhenItIsBack() {
        KvClient client = client();
        KvClient local = client.with(client.options().withConsistency(Consistency.EVENTUAL));
        cluster.elect(cluster.member(2));
        cluster.member(1).kill();
        assertNotEquals("n1", reader(local));
        client.put(KEY, VALUE);

        cluster.member(1).start();

        while (!reader(local).equals("n1")) LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
    }
}
