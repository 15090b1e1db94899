package io.quorate.deploy.bench;

import com.google.protobuf.ByteString;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.MultiTxn;
import io.quorate.client.Txn;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RequestContext;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

@Command(
        name = "forwarding",
        header = "What it costs that a group is not on every node.",
        description =
                """
                On six nodes, it times one call after another: a plain gRPC put at the leader, and
                at a node without the group; and a transaction in two groups on the same nodes, and
                on disjoint ones. The two of a pair take turns, and the first half only warms up.
                """)
final class ForwardedCalls extends Scenario {

    private static final Bytes KEY = Bytes.utf8("key");

    @Option(names = "--calls", description = "Calls of each kind.")
    int calls = 3000;

    @Override
    void measure() throws IOException, InterruptedException {
        var flags = new ArrayList<>(PATIENT);
        flags.add("--initial-learners=n3,n4,n5");
        try (Cluster cluster = Cluster.ofKvd(Distribution.home(), directory(), 6, flags);
                KvClient client = LongTimeoutClient.of(cluster.endpoints())) {
            var groups = new PlacedGroups(cluster, client);
            List.of("a", "apart", "beside").forEach(groups::create);
            client.placement().pause();
            List<String> holders = groups.settled("a").replicas();
            List<String> others = groups.settled("apart").replicas();
            check(Collections.disjoint(holders, others), "the first two groups share a node");
            var free = new ArrayList<>(holders);
            free.removeAll(groups.settled("beside").replicas());
            for (String from : groups.settled("beside").replicas()) {
                if (others.contains(from)) groups.move("beside", from, free.removeFirst());
            }
            comparePuts(
                    connect(cluster, groups.settled("a").leader()),
                    connect(cluster, others.getFirst()));
            Txn part = Txn.when().then(Txn.put(KEY, KEY));
            MultiTxn first = MultiTxn.in("a", part);
            compare(
                    "a transaction on the same nodes",
                    () -> client.txn(first.and("beside", part)),
                    "on disjoint nodes",
                    () -> client.txn(first.and("apart", part)));
        }
    }

    private void comparePuts(ManagedChannel leader, ManagedChannel other) {
        var put =
                PutRequest.newBuilder()
                        .setContext(RequestContext.newBuilder().setKeyspace("a"))
                        .setKey(ByteString.copyFromUtf8("key"))
                        .build();
        compare(
                "a put at the leader",
                () -> KvGrpc.newBlockingStub(leader).put(put),
                "forwarded",
                () -> KvGrpc.newBlockingStub(other).put(put));
        leader.shutdownNow();
        other.shutdownNow();
    }

    private static ManagedChannel connect(Cluster cluster, String id) {
        String address = cluster.addresses().get(Integer.parseInt(id.substring(1)));
        return Grpc.newChannelBuilder(address, InsecureChannelCredentials.create()).build();
    }

    private void compare(String name, Runnable call, String otherName, Runnable other) {
        List<Double> first = new ArrayList<>();
        List<Double> second = new ArrayList<>();
        for (int i = 0; i < calls; i++) {
            first.add(millisOf(call));
            second.add(millisOf(other));
        }
        print(
                "%s: median %.2f ms; %s: %.2f ms",
                name, laterMedian(first), otherName, laterMedian(second));
    }

    private static double millisOf(Runnable call) {
        long begunNanos = System.nanoTime();
        call.run();
        return (System.nanoTime() - begunNanos) / 1e6;
    }

    private static double laterMedian(List<Double> all) {
        return Samples.of(all.subList(all.size() / 2, all.size()), Double::doubleValue).middle();
    }
}
