package io.quorate.deploy.etcd;

import com.google.protobuf.ByteString;

import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.KVGrpc;
import io.quorate.etcd.MaintenanceGrpc;
import io.quorate.etcd.WatchGrpc;
import io.quorate.wire.KeyspaceHeader;

import java.time.Duration;

/** Generated stubs of etcd's API, for one member of either store. */
public final class EtcdClient implements AutoCloseable {

    private static final Duration DEADLINE = Duration.ofMinutes(2);

    final ManagedChannel channel;

    EtcdClient(String address) {
        this(address, new Metadata());
    }

    private EtcdClient(String address, Metadata headers) {
        channel =
                Grpc.newChannelBuilder(address, InsecureChannelCredentials.create())
                        .maxInboundMessageSize(Integer.MAX_VALUE)
                        .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                        .build();
    }

    /** A client whose calls carry headers, given as names and values in turn. */
    public static EtcdClient with(String address, String... namesAndValues) {
        var headers = new Metadata();
        for (int i = 0; i < namesAndValues.length; i += 2)
            headers.put(
                    Metadata.Key.of(namesAndValues[i], Metadata.ASCII_STRING_MARSHALLER),
                    namesAndValues[i + 1]);
        return new EtcdClient(address, headers);
    }

    public static EtcdClient in(String keyspace, String address) {
        return with(address, KeyspaceHeader.KEY.name(), keyspace);
    }

    public static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    public static Etcd.RangeRequest.Builder prefix(String prefix) {
        return Etcd.RangeRequest.newBuilder()
                .setKey(bytes(prefix))
                .setRangeEnd(bytes(prefix + "~"));
    }

    private static CallOptions options() {
        return CallOptions.DEFAULT.withWaitForReady().withDeadlineAfter(DEADLINE);
    }

    public <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
        return ClientCalls.blockingUnaryCall(channel, method, options(), request);
    }

    public <Q, A> BlockingClientCall<Q, A> stream(MethodDescriptor<Q, A> method) {
        return ClientCalls.blockingBidiStreamingCall(channel, method, options());
    }

    public BlockingClientCall<?, Etcd.SnapshotResponse> snapshot() {
        return ClientCalls.blockingV2ServerStreamingCall(
                channel,
                MaintenanceGrpc.getSnapshotMethod(),
                options(),
                Etcd.Empty.getDefaultInstance());
    }

    /** Returns the revision. */
    public long put(ByteString key, ByteString value) {
        return call(
                        KVGrpc.getPutMethod(),
                        Etcd.PutRequest.newBuilder().setKey(key).setValue(value).build())
                .getHeader()
                .getRevision();
    }

    /** Puts keys with the numbers from 0 on behind a prefix. */
    public void putMany(String prefix, int count, int valueBytes) {
        int perTxn = Math.clamp((1 << 20) / (valueBytes + 1), 1, 128);
        ByteString value = ByteString.copyFrom(new byte[valueBytes]);
        for (int from = 0; from < count; from += perTxn) {
            var txn = Etcd.TxnRequest.newBuilder();
            for (int i = from; i < Math.min(count, from + perTxn); i++)
                txn.addSuccessBuilder()
                        .getRequestPutBuilder()
                        .setKey(bytes("%s%06d".formatted(prefix, i)))
                        .setValue(value);
            call(KVGrpc.getTxnMethod(), txn.build());
        }
    }

    public Etcd.RangeResponse range(Etcd.RangeRequest.Builder request) {
        return call(KVGrpc.getRangeMethod(), request.build());
    }

    public Etcd.DeleteRangeResponse delete(ByteString key, ByteString end) {
        return call(
                KVGrpc.getDeleteRangeMethod(),
                Etcd.DeleteRangeRequest.newBuilder().setKey(key).setRangeEnd(end).build());
    }

    public BlockingClientCall<Etcd.WatchRequest, Etcd.WatchResponse> watch(
            Etcd.WatchCreateRequest.Builder create) throws StatusException, InterruptedException {
        var stream = stream(WatchGrpc.getWatchMethod());
        stream.write(Etcd.WatchRequest.newBuilder().setCreateRequest(create).build());
        return stream;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
