package io.quorate.deploy.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.EtcdProcess;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.KVGrpc;
import io.quorate.etcd.LeaseGrpc;
import io.quorate.etcd.Mvcc;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Sends the same random calls to a real etcd and to any of three members, and compares the answers.
 */
@Timeout(1_200)
@EmbeddedNodes
class EtcdDifferentialIT {

    private static final long SEED = Long.getLong("quorate.seed", 1);
    private static final int CALLS = Integer.getInteger("quorate.etcd.calls", 1_500);

    private final Set<String> errors = new TreeSet<>();
    private Random random;
    private RandomEtcdRequests requests;
    private EtcdClient etcd;
    private List<EtcdClient> members;
    private int number;

    @ParameterizedTest
    @CsvSource({"raft, 0", "paxos, 1"})
    void bothStoresAnswerAlike(String engine, int offset) throws Exception {
        random = new Random(SEED + offset);
        requests = new RandomEtcdRequests(random);
        try (var real = new EtcdProcess(Distribution.freshDirectory("etcd-differential-etcd"));
                var cluster =
                        LocalCluster.startedWithStableLeader(
                                "etcd-differential", 3, "--engine", engine)) {
            etcd = new EtcdClient(real.address());
            members =
                    cluster.nodes().stream()
                            .map(node -> new EtcdClient(node.clientAddress()))
                            .toList();
            try {
                for (number = 0; number < CALLS; number++) step();
            } finally {
                etcd.close();
                members.forEach(EtcdClient::close);
            }
        }
        assertTrue(errors.size() >= 9, "too few kinds of errors were met: " + errors);
    }

    @Test
    void aTenantAnswersAlikeAtANodeWithoutAReplica() throws Exception {
        random = new Random(SEED + 2);
        requests = new RandomEtcdRequests(random);
        try (var real = new EtcdProcess(Distribution.freshDirectory("etcd-differential-etcd"));
                var cluster = LocalCluster.startedWithStableLeader("etcd-differential", 3);
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            cluster.kvctl(0, "keyspace", "create", "shop", "--group=new", "--copies=2");
            cluster.kvctl(0, "keyspace", "create", "other", "--group=new");
            List<String> holders = client.placement().status().groups().getFirst().replicas();
            String address =
                    cluster.nodes().stream()
                            .filter(node -> !holders.contains(node.id()))
                            .findAny()
                            .orElseThrow()
                            .clientAddress();
            var ofOthers = new RandomEtcdRequests(new Random(SEED));
            try (var reference = new EtcdClient(real.address());
                    var shop = EtcdClient.in("shop", address);
                    var other = EtcdClient.in("other", address);
                    var inDefault = new EtcdClient(address)) {
                etcd = reference;
                members = List.of(shop);
                for (number = 0; number < CALLS; number++) {
                    step();
                    if (number % 4 == 0) disturb(number % 8 == 0 ? other : inDefault, ofOthers);
                }
            }
        }
        assertTrue(errors.size() >= 9, "too few kinds of errors were met: " + errors);
    }

    /** Uses the same keys and lease ids in another keyspace. */
    private void disturb(EtcdClient neighbour, RandomEtcdRequests its) {
        try {
            var _ =
                    switch (random.nextInt(8)) {
                        case 0 ->
                                neighbour.call(
                                        LeaseGrpc.getLeaseGrantMethod(),
                                        Etcd.LeaseGrantRequest.newBuilder()
                                                .setID(its.lease())
                                                .setTTL(3_600)
                                                .build());
                        case 1 ->
                                neighbour.call(
                                        LeaseGrpc.getLeaseRevokeMethod(),
                                        Etcd.LeaseRevokeRequest.newBuilder()
                                                .setID(its.lease())
                                                .build());
                        case 2 -> neighbour.call(KVGrpc.getDeleteRangeMethod(), its.delete());
                        default -> neighbour.call(KVGrpc.getPutMethod(), its.put());
                    };
        } catch (StatusRuntimeException refused) {
            assertTrue(refused.getMessage().contains("etcdserver: "), refused::toString);
        }
    }

    private void step() throws Exception {
        long lease = requests.lease();
        switch (random.nextInt(40)) {
            case 0, 1, 2 -> compare(KVGrpc.getDeleteRangeMethod(), requests.delete());
            case 3, 4 ->
                    compare(
                            LeaseGrpc.getLeaseGrantMethod(),
                            Etcd.LeaseGrantRequest.newBuilder()
                                    .setID(lease)
                                    .setTTL(random.nextLong(3_600, 7_200))
                                    .build());
            case 5 ->
                    compare(
                            LeaseGrpc.getLeaseTimeToLiveMethod(),
                            Etcd.LeaseTimeToLiveRequest.newBuilder()
                                    .setID(lease)
                                    .setKeys(random.nextBoolean())
                                    .build());
            case 6 -> rareStep(lease);
            case 7, 8, 9, 10, 11, 12, 13, 14, 15, 16 ->
                    compare(KVGrpc.getPutMethod(), requests.put());
            case 17, 18, 19, 20, 21, 22, 23, 24, 25, 26 ->
                    compare(KVGrpc.getRangeMethod(), requests.range());
            case 27, 28 -> compareSerializable(requests.serializableTxn());
            default -> compare(KVGrpc.getTxnMethod(), requests.txn());
        }
    }

    /** A linearizable read makes a member current. */
    private void compareSerializable(Etcd.TxnRequest txn) {
        for (EtcdClient member : members) member.range(EtcdClient.prefix("none"));
        compare(KVGrpc.getTxnMethod(), txn);
    }

    private void rareStep(long lease) throws Exception {
        switch (random.nextInt(5)) {
            case 0 ->
                    compare(
                            KVGrpc.getCompactMethod(),
                            Etcd.CompactionRequest.newBuilder()
                                    .setRevision(Math.max(1, requests.revision()))
                                    .setPhysical(random.nextInt(10) == 0)
                                    .build());
            case 1 -> compare(LeaseGrpc.getLeaseLeasesMethod(), Etcd.Empty.getDefaultInstance());
            case 2 -> compareWatch();
            default ->
                    compare(
                            LeaseGrpc.getLeaseRevokeMethod(),
                            Etcd.LeaseRevokeRequest.newBuilder().setID(lease).build());
        }
    }

    private EtcdClient anyMember() {
        return members.get(random.nextInt(members.size()));
    }

    private <Q extends Message, A extends Message> void compare(
            MethodDescriptor<Q, A> method, Q request) {
        Object expected = answer(etcd, method, request);
        Object actual = answer(anyMember(), method, request);
        if (expected instanceof String one
                && actual instanceof String other
                && mayHaveBoth(request, one, other)) return;
        assertEquals(
                expected,
                actual,
                () ->
                        "call %d of seed %d: %s %s"
                                .formatted(number, SEED, method.getBareMethodName(), request));
    }

    /** Of several faults that depend on the state, a store may name any. */
    private static boolean mayHaveBoth(Message request, String... errors) {
        String text = request.toString();
        return Stream.of(errors)
                .allMatch(error ->
                        (error.endsWith("lease not found") && text.contains("lease: "))
                                || (error.endsWith("key not found") && text.contains("ignore_"))
                                || (error.contains("required revision")
                                        && text.contains(" revision: ")));
    }

    private <Q extends Message, A extends Message> Object answer(
            EtcdClient store, MethodDescriptor<Q, A> method, Q request) {
        try {
            A response = store.call(method, request);
            FieldDescriptor field = response.getDescriptorForType().findFieldByName("header");
            var header = (Etcd.ResponseHeader) response.getField(field);
            assertNotEquals(0, header.getMemberId());
            requests.setRevision(header.getRevision());
            var plain = Etcd.ResponseHeader.newBuilder().setRevision(header.getRevision()).build();
            return withoutChance(request, response.toBuilder().setField(field, plain).build());
        } catch (StatusRuntimeException refused) {
            errors.add(refused.getMessage());
            return refused.getMessage();
        }
    }

    /** Leaves out time, and orders that etcd does not define. */
    private static Object withoutChance(Message request, Message response) {
        return switch (response) {
            case Etcd.LeaseTimeToLiveResponse lease ->
                    List.of(
                            lease.toBuilder()
                                    .setTTL(Long.signum(lease.getTTL()))
                                    .clearKeys()
                                    .build(),
                            Set.copyOf(lease.getKeysList()));
            case Etcd.LeaseLeasesResponse all -> Set.copyOf(all.getLeasesList());
            case Etcd.RangeResponse found
                    when request instanceof Etcd.RangeRequest range
                            && range.getSortTargetValue() != 0 ->
                    List.of(
                            found.toBuilder().clearKvs().build(),
                            found.getKvsList().stream().map(kv -> sortedBy(range, kv)).toList(),
                            found.getMore() ? Set.of() : Set.copyOf(found.getKvsList()));
            default -> response;
        };
    }

    private static Object sortedBy(Etcd.RangeRequest range, Mvcc.KeyValue kv) {
        return switch (range.getSortTarget()) {
            case VERSION -> kv.getVersion();
            case CREATE -> kv.getCreateRevision();
            case MOD -> kv.getModRevision();
            default -> kv.getValue();
        };
    }

    /** A put and a delete of the watch's first key mark the end of its history. */
    private void compareWatch() throws Exception {
        var create =
                Etcd.WatchCreateRequest.newBuilder()
                        .setKey(requests.key())
                        .setRangeEnd(requests.end())
                        .setPrevKv(random.nextBoolean())
                        .setWatchId(random.nextInt(3));
        if (random.nextBoolean()) create.addFiltersValue(random.nextInt(2));
        long start = Math.max(1, requests.revision());
        compare(
                KVGrpc.getPutMethod(),
                Etcd.PutRequest.newBuilder().setKey(create.getKey()).build());
        long end =
                etcd.range(Etcd.RangeRequest.newBuilder().setKey(create.getKey()))
                        .getHeader()
                        .getRevision();
        compare(
                KVGrpc.getDeleteRangeMethod(),
                Etcd.DeleteRangeRequest.newBuilder().setKey(create.getKey()).build());
        create.setStartRevision(Math.min(start, end));
        if (!create.getFiltersList().contains(Etcd.WatchCreateRequest.FilterType.NODELETE)) end++;
        assertEquals(
                watch(etcd, create, end),
                watch(anyMember(), create, end),
                () -> "call %d of seed %d: %s".formatted(number, SEED, create));
    }

    private static List<Object> watch(
            EtcdClient store, Etcd.WatchCreateRequest.Builder create, long end) throws Exception {
        List<Object> seen = new ArrayList<>();
        // A watch begins at what its member has applied, and a read makes that catch up.
        store.range(Etcd.RangeRequest.newBuilder().setKey(create.getKey()));
        var stream = store.watch(create);
        for (boolean isOver = false; !isOver; ) {
            Etcd.WatchResponse response = stream.read();
            if (response.getEventsCount() == 0)
                seen.add(response.toBuilder().clearHeader().build());
            seen.addAll(response.getEventsList());
            isOver =
                    response.getCanceled()
                            || response.getEventsList().stream()
                                    .anyMatch(event -> event.getKv().getModRevision() == end);
        }
        stream.cancel("the test has its events", null);
        return seen;
    }
}
