package io.quorate.deploy.bench;

import com.google.protobuf.ByteString;

import io.grpc.MethodDescriptor;
import io.quorate.cli.bench.KvTarget;
import io.quorate.cli.bench.Target;
import io.quorate.cli.bench.Target.Completion;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.KVGrpc;
import io.quorate.etcd.LeaseGrpc;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * What Kubernetes and service registries ask of etcd. Each call goes to the next member, and a
 * response that shows less work than was asked for counts as a failure.
 */
final class EtcdWorkloads {

    private static final int RANGE_KEYS = 100;
    private static final int LEASE_SECONDS = 600;

    /** How many objects the updates go through. It must exceed the number of callers. */
    private static final int OBJECTS = 1_000;

    /** An object of Kubernetes, at the revision that its writer knows. A new one has 0. */
    private record StoredObject(String key, long revision) {}

    private final EtcdTarget etcd;
    private final IntFunction<ByteString> values = EtcdTarget.values(Load.OBJECT_BYTES);

    EtcdWorkloads(EtcdTarget etcd) {
        this.etcd = etcd;
    }

    /** Half puts, and half linearizable gets. */
    Target mix() {
        var random = new SplittableRandom(1);
        return etcd.onLoop((done, n) -> {
            String key = KvTarget.key(n);
            if (random.nextBoolean())
                put(EtcdTarget.putRequest(key, values.apply(n)), done, done::succeeded);
            else read(EtcdTarget.range(key), 1, done);
        });
    }

    /** Linearizable ranges, anywhere among the first keys. */
    Target ranges(int keys) {
        int length = Math.min(RANGE_KEYS, keys);
        return etcd.onLoop((done, n) -> {
            int first = Math.min(n, keys - length);
            var end = ByteString.copyFromUtf8(KvTarget.key(first + length));
            read(EtcdTarget.range(KvTarget.key(first)).setRangeEnd(end), length, done);
        });
    }

    /** Grants a lease, puts a key with it, and revokes it. */
    Target leases(int valueBytes) {
        ByteString value = EtcdTarget.values(valueBytes).apply(0);
        var grant = Etcd.LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build();
        return etcd.onLoop((done, _) ->
                call(
                        LeaseGrpc.getLeaseGrantMethod(),
                        grant,
                        done,
                        lease -> putAndRevoke(lease.getID(), value, done)));
    }

    private void putAndRevoke(long lease, ByteString value, Completion done) {
        var put = EtcdTarget.putRequest("/services/" + lease, value).toBuilder().setLease(lease);
        var revoke = Etcd.LeaseRevokeRequest.newBuilder().setID(lease).build();
        put(
                put.build(),
                done,
                () ->
                        DirectCalls.begin(
                                etcd.nextMember(), LeaseGrpc.getLeaseRevokeMethod(), revoke, done));
    }

    /**
     * Kubernetes' update of the objects that {@code watchers} follow. It compares an object's
     * revision, and puts the object if that is the known one, or else gets it. No two callers
     * update one object at once, so each comparison must succeed.
     */
    Target updates(EtcdWatchers watchers) {
        Deque<StoredObject> idle = new ArrayDeque<>();
        for (int i = 0; i < OBJECTS; i++) idle.add(new StoredObject(watchers.prefix + i, 0));
        return etcd.onLoop((done, n) -> {
            // An object whose update has failed is not used again, as its revision is unknown.
            StoredObject object = idle.poll();
            if (object == null) {
                etcd.execute(() -> done.failed("the updates of all objects have failed"));
                return;
            }
            call(
                    KVGrpc.getTxnMethod(),
                    update(object.key, object.revision, values.apply(n)),
                    done,
                    response -> {
                        if (!response.getSucceeded()) {
                            done.failed("an object has another revision");
                            return;
                        }
                        idle.add(new StoredObject(object.key, response.getHeader().getRevision()));
                        watchers.expectEvent();
                        done.succeeded();
                    });
        });
    }

    /** Puts the key if it has this mod revision, and else gets it. */
    static Etcd.TxnRequest update(String key, long revision, ByteString value) {
        return Etcd.TxnRequest.newBuilder()
                .addCompare(
                        Etcd.Compare.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setTarget(Etcd.Compare.CompareTarget.MOD)
                                .setModRevision(revision))
                .addSuccess(
                        Etcd.RequestOp.newBuilder()
                                .setRequestPut(EtcdTarget.putRequest(key, value)))
                .addFailure(Etcd.RequestOp.newBuilder().setRequestRange(EtcdTarget.range(key)))
                .build();
    }

    private void put(Etcd.PutRequest request, Completion done, Runnable then) {
        call(KVGrpc.getPutMethod(), request, done, _ -> then.run());
    }

    private void read(Etcd.RangeRequest.Builder request, int keys, Completion done) {
        call(
                KVGrpc.getRangeMethod(),
                request.build(),
                done,
                response -> {
                    if (response.getKvsCount() == keys) done.succeeded();
                    else done.failed("a read has missed keys");
                });
    }

    private <T, A> void call(
            MethodDescriptor<T, A> method, T request, Completion done, Consumer<A> then) {
        DirectCalls.begin(etcd.nextMember(), method, request, done, then);
    }
}
