package io.quorate.cli.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.RequestOptions;
import io.quorate.fake.FakeCluster;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.verify.Verdict;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.SplittableRandom;

/** What would let a broken ring pass, or leave one behind. QuorumIT has real rings. */
@Timeout(120)
final class QuorumWorkloadRunTest {

    private static final Bytes KEY = Bytes.utf8("k");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final FakeCluster cluster = new FakeCluster(2);
    private final KvClient client =
            KvClient.builder()
                    .endpoints(cluster.addresses())
                    .options(RequestOptions.defaults().withTimeout(TIMEOUT))
                    .interceptors(new LosesCreations())
                    .build();

    /** The second member does not take writes, so its client goes on to the first. */
    private final MemberClients members =
            new MemberClients(client, List.of(cluster.member(2).address()));

    private final MemberClients.Member second = members.pick(0);

    @AfterEach
    void stop() {
        members.close();
        client.close();
        cluster.close();
    }

    private static KvClient patient(KvClient hasty) {
        return hasty.with(hasty.options().withTimeout(TIMEOUT));
    }

    @Test
    void theLastComparisonAsksEachMemberItself() {
        assertEquals("n1", patient(second.client()).put(KEY, KEY).header().node());
        int asked = cluster.member(2).requests();

        assertEquals(new Verdict.Holds(1), QuorumWorkloadRun.agreement(members));
        assertTrue(cluster.member(2).requests() > asked);
    }

    @Test
    void aClientThatHasLeftItsMemberIsReplaced() {
        KvClient first = second.client();
        second.onResponse(first, patient(second.at(Consistency.EVENTUAL)).get(KEY).header().node());
        assertSame(first, second.client());

        var caller =
                new QuorumWorkloadClient(
                        2, 1, members, new SplittableRandom(1), new AccessRecorder());
        while (second.client() == first) {
            assertTrue(cluster.revision.get() < 100, "the client stays with another member");
            try {
                caller.work("k");
            } catch (KvException tooSlow) {
                assertTrue(tooSlow.reason().mayPass(), tooSlow::getMessage);
            }
        }
        KvClient next = second.client();
        second.onResponse(first, "n1");
        second.onResponse(next, "n2");
        assertSame(next, second.client());
    }

    /** As behind a name that has the addresses of several members. */
    @Test
    void aMemberGetsOnlySoManyClients() {
        var clients = new HashSet<KvClient>();
        for (int i = 0; i < 4 * MemberClients.CLIENTS_MAX; i++) {
            clients.add(second.client());
            second.onResponse(second.client(), "n" + i % 2);
        }
        assertEquals(MemberClients.CLIENTS_MAX, clients.size());
    }

    /** These members cannot delete keyspaces, so the attempt shows as a failure. */
    @Test
    void aKeyspaceThatMayExistIsDeleted() {
        var settings =
                new WorkloadRun.Settings(
                        cluster.addresses(),
                        "",
                        1,
                        1,
                        Duration.ZERO,
                        Model.QUORUM,
                        1,
                        Load.NORMAL,
                        WorkloadRun.OPERATIONS_MAX);
        var run = new QuorumWorkloadRun(client, "verify-1", settings);

        assertThrows(OutcomeUnknownException.class, run::run);
        assertEquals(1, run.leftBehind().size());
    }

    private static final class LosesCreations implements ClientInterceptor {

        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(
                MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            ClientCall<Q, A> call = next.newCall(method, options);
            if (!method.equals(KeyspacesGrpc.getCreateMethod())) return call;
            return new SimpleForwardingClientCall<>(call) {
                @Override
                public void start(Listener<A> listener, Metadata headers) {
                    super.start(
                            new SimpleForwardingClientCallListener<>(listener) {
                                @Override
                                public void onClose(Status status, Metadata trailers) {
                                    super.onClose(Status.INTERNAL, new Metadata());
                                }
                            },
                            headers);
                }
            };
        }
    }
}
