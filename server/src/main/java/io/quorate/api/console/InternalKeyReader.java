package io.quorate.api.console;

import com.google.protobuf.ByteString;

import io.quorate.call.WireKeys;
import io.quorate.core.Bytes;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.transport.Payloads;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.KeyValue;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.ListKeyspacesRequest;
import io.quorate.v1.ListKeyspacesResponse;
import io.quorate.v1.RangeContent;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;
import io.quorate.v1.RequestContext;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Reads keys at this node through the public API. Any thread may use it. */
public record InternalKeyReader(InternalClient client) {

    /** The most keys on one page of the console. */
    private static final int KEYS_MAX = 200;

    /** The most keyspaces that the console lists. */
    private static final int KEYSPACES_MAX = 200;

    /** How many bytes of a value the console shows, so that reading a history stays cheap. */
    private static final int VALUE_BYTES_MAX = 4 << 10;

    /**
     * One value of a key: the current one, an earlier version, or one of several concurrent values
     * (siblings). In a quorum keyspace, the revisions and the version are 0.
     *
     * @param value the value's first bytes; empty if the request was for keys only
     * @param valueBytes the size of the whole value
     */
    public record Key(
            Bytes key,
            Bytes value,
            int valueBytes,
            long createRevision,
            long modRevision,
            long version) {}

    /** The keys that were found, and the revision at which they were read. */
    public record Found(List<Key> keys, boolean hasMore, long revision, String node) {}

    /** A keyspace, what it holds, and its limits; 0 for no limit. */
    public record Keyspace(
            String name,
            long keys,
            long bytes,
            long keysMax,
            long bytesMax,
            long valueBytesMax,
            long createdRevision) {}

    /** All keyspaces, and the revision at which they were read. */
    public record AllKeyspaces(
            List<Keyspace> keyspaces, boolean hasMore, long revision, String node) {}

    public CompletionStage<AllKeyspaces> keyspaces(ReplicaInput.ReadLevel level) {
        var request = ListKeyspacesRequest.newBuilder().setContext(now("", level)).build();
        return client.callIn(
                "", KeyspacesGrpc.getListMethod(), request, all -> allKeyspaces(all.getFirst()));
    }

    private static AllKeyspaces allKeyspaces(ListKeyspacesResponse response) {
        return new AllKeyspaces(
                response.getKeyspacesList().stream()
                        .limit(KEYSPACES_MAX)
                        .map(InternalKeyReader::keyspace)
                        .toList(),
                response.getKeyspacesCount() > KEYSPACES_MAX,
                response.getHeader().getRevision(),
                response.getHeader().getNode());
    }

    private static Keyspace keyspace(io.quorate.v1.Keyspace of) {
        return new Keyspace(
                of.getName(),
                of.getKeys(),
                of.getBytes(),
                of.getLimits().getKeysMax(),
                of.getLimits().getBytesMax(),
                of.getLimits().getValueBytesMax(),
                of.getCreatedRevision());
    }

    /** The first keys of a keyspace with this prefix, without their values. */
    public CompletionStage<Found> keys(
            String keyspace, Bytes prefix, ReplicaInput.ReadLevel level) {
        var request =
                RangeRequest.newBuilder()
                        .setContext(now(keyspace, level))
                        .setStart(Payloads.toWire(prefix))
                        .setEnd(WireKeys.endOf(Payloads.toWire(prefix)))
                        .setLimit(KEYS_MAX)
                        .setContent(RangeContent.RANGE_CONTENT_KEYS)
                        .build();
        return client.callIn(
                keyspace, KvGrpc.getRangeMethod(), request, InternalKeyReader::ofPages);
    }

    /** Collects a range's keys. Skips duplicates, as a key is listed once per sibling value. */
    private static Found ofPages(List<RangeResponse> pages) {
        List<Key> keys = new ArrayList<>();
        for (RangeResponse page : pages)
            page.getKvsList().stream().map(InternalKeyReader::key).distinct().forEach(keys::add);
        RangeResponse last = pages.getLast();
        return new Found(
                keys, last.getMore(), last.getHeader().getRevision(), last.getHeader().getNode());
    }

    public CompletionStage<Found> get(String keyspace, Bytes key, ReplicaInput.ReadLevel level) {
        return get(key, now(keyspace, level));
    }

    public CompletionStage<Found> get(String keyspace, Bytes key, long revision) {
        var past = RequestContext.newBuilder().setLevel(ConsistencyLevel.AT_REVISION);
        return get(key, past.setAtRevision(revision).setKeyspace(keyspace).build());
    }

    private CompletionStage<Found> get(Bytes key, RequestContext context) {
        var request =
                GetRequest.newBuilder().setContext(context).setKey(Payloads.toWire(key)).build();
        return client.callIn(
                context.getKeyspace(),
                KvGrpc.getGetMethod(),
                request,
                all -> found(all.getFirst()));
    }

    private static Found found(GetResponse response) {
        List<Key> keys =
                response.hasKv()
                        ? List.of(key(response.getKv()))
                        : response.getSiblingsList().stream()
                                .map(value -> key(KeyValue.newBuilder().setValue(value).build()))
                                .toList();
        var header = response.getHeader();
        return new Found(keys, false, header.getRevision(), header.getNode());
    }

    private static Key key(KeyValue kv) {
        ByteString value = kv.getValue();
        return new Key(
                Payloads.fromWire(kv.getKey()),
                Bytes.wrap(
                        value.substring(0, Math.min(value.size(), VALUE_BYTES_MAX)).toByteArray()),
                value.size(),
                kv.getCreateRevision(),
                kv.getModRevision(),
                kv.getVersion());
    }

    private static RequestContext now(String keyspace, ReplicaInput.ReadLevel level) {
        return RequestContext.newBuilder()
                .setKeyspace(keyspace)
                .setLevel(
                        switch (level) {
                            // Unspecified means the strongest level that the keyspace has.
                            case LINEARIZABLE -> ConsistencyLevel.CONSISTENCY_LEVEL_UNSPECIFIED;
                            case EVENTUAL -> ConsistencyLevel.EVENTUAL;
                        })
                .build();
    }
}
