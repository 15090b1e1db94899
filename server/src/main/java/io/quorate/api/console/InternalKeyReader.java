package io.quorate.api.console;

import com.google.protobuf.ByteString;

import io.quorate.call.WireKeys;
import io.quorate.core.Bytes;
import io.quorate.json.JsonText;
import io.quorate.replica.api.ReplicaInput.ReadLevel;
import io.quorate.transport.Payloads;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.KeyValue;
import io.quorate.v1.Keyspace;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.ListKeyspacesRequest;
import io.quorate.v1.ListKeyspacesResponse;
import io.quorate.v1.RangeContent;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;
import io.quorate.v1.Replication;
import io.quorate.v1.RequestContext;
import io.quorate.v1.ResponseHeader;
import io.quorate.wire.Folders;

import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Reads keys through this node's public API, as JSON for the console. Any thread may use it. */
public record InternalKeyReader(InternalClient client) {

    /** The most keys on one page of the console. */
    private static final int KEYS_MAX = 200;

    /**
     * The most bytes of a value that the console shows. The limit keeps it cheap to show many old
     * versions of a key.
     */
    private static final int VALUE_BYTES_MAX = 4 << 10;

    /** How many versions of a key's history are shown. */
    private static final int VERSIONS_MAX = 20;

    /** The time limit for reading a key's history. The versions found by then are shown. */
    private static final long HISTORY_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

    /**
     * One value of a key: the current one, an earlier version, or one of several concurrent values
     * (siblings). In a quorum keyspace, the revisions and the version are 0.
     *
     * @param key in base64
     * @param value the value's first bytes, in base64; empty if the request was for keys only
     * @param valueBytes the size of the whole value
     */
    private record Key(
            String key,
            String value,
            int valueBytes,
            long createRevision,
            long modRevision,
            long version) {}

    /** The keys that were found, and the header that says at which revision they were read. */
    private record Found(List<Key> keys, boolean hasMore, ResponseHeader header) {}

    /** Lists the keyspaces as JSON, with their sizes and limits. A limit of 0 means unlimited. */
    public CompletionStage<String> keyspaces(int countMax, ReadLevel level) {
        var request = ListKeyspacesRequest.newBuilder().setContext(now("", level)).build();
        return client.callIn("", KeyspacesGrpc.getListMethod(), request, List::getFirst)
                .thenApply(all -> keyspacesJson(all, countMax));
    }

    private static String keyspacesJson(ListKeyspacesResponse all, int countMax) {
        JsonText json = page(all.getHeader(), all.getKeyspacesCount() > countMax);
        json.list("keyspaces");
        for (Keyspace keyspace : all.getKeyspacesList().stream().limit(countMax).toList()) {
            json.object().field("name", keyspace.getName());
            if (keyspace.getSizeUnknown()) json.field("lost", keyspace.getLost());
            else json.field("keys", keyspace.getKeys()).field("bytes", keyspace.getBytes());
            json.field("keysMax", keyspace.getLimits().getKeysMax())
                    .field("bytesMax", keyspace.getLimits().getBytesMax())
                    .field("valueBytesMax", keyspace.getLimits().getValueBytesMax())
                    .field("created", keyspace.getCreatedRevision())
                    .field("quorum", keyspace.getReplication() == Replication.QUORUM)
                    .field("group", Math.max(1, keyspace.getGroup()))
                    .field("partitions", keyspace.getPartitioning().getCount())
                    .end();
        }
        return json.endList().end().toString();
    }

    /**
     * Lists one page of the keys under a prefix, as JSON. Keys that have a further "/" after the
     * prefix are grouped into folders, as in a directory listing. The page starts after the key
     * {@code after}, or at the beginning if {@code after} is empty.
     */
    public CompletionStage<String> keys(
            String keyspace, Bytes prefix, Bytes after, ReadLevel level) {
        RangeRequest.Builder request =
                keysUnder(keyspace, prefix, level)
                        .setLimit(KEYS_MAX)
                        .setDelimiter(ByteString.copyFromUtf8("/"))
                        .setPrefixBytes(prefix.size());
        if (!after.isEmpty() && after.compareTo(prefix) >= 0)
            request.setStart(WireKeys.after(Payloads.toWire(after)));
        Folders folders = Folders.of(request.build());
        return client.callIn(
                keyspace,
                KvGrpc.getRangeMethod(),
                request.build(),
                pages -> namesJson(folders, pages));
    }

    static RangeRequest.Builder keysUnder(String keyspace, Bytes prefix, ReadLevel level) {
        return RangeRequest.newBuilder()
                .setContext(now(keyspace, level))
                .setStart(Payloads.toWire(prefix))
                .setEnd(WireKeys.endOf(Payloads.toWire(prefix)))
                .setContent(RangeContent.RANGE_CONTENT_KEYS);
    }

    /**
     * Formats keys and folders as JSON. A folder is a shared key prefix that ends in "/". The range
     * request already asks for keys to be grouped into folders, but a leader of an older release
     * ignores that. So this method groups the keys again.
     */
    private static String namesJson(Folders folders, List<RangeResponse> pages) {
        JsonText json = page(pages.getLast().getHeader(), pages.getLast().getMore()).list("keys");
        pages.stream()
                .flatMap(page -> page.getKvsList().stream())
                .map(kv -> folders.folderOf(kv.getKey()).orElse(kv.getKey()))
                .distinct()
                .forEach(name ->
                        json.object()
                                .field("key", base64(name))
                                .field("folder", folders.folderOf(name).isPresent())
                                .end());
        return json.endList().end().toString();
    }

    /** A key and its earlier versions, newest first, within the retained history. */
    public CompletionStage<String> history(String keyspace, Bytes key, ReadLevel level) {
        long endNanos = System.nanoTime() + HISTORY_NANOS_MAX;
        return get(key, now(keyspace, level))
                .thenCompose(now -> withEarlier(keyspace, key, now, endNanos))
                .thenApply(InternalKeyReader::keysJson);
    }

    /**
     * Appends the key's older versions to {@code found}, one read each, until the count or time
     * limit is reached or a version cannot be read.
     */
    private CompletionStage<Found> withEarlier(
            String keyspace, Bytes key, Found found, long endNanos) {
        List<Key> versions = found.keys();
        boolean hasMore = !versions.isEmpty() && versions.getLast().version() > 1;
        var end = CompletableFuture.completedStage(new Found(versions, hasMore, found.header()));
        boolean isLate = System.nanoTime() - endNanos > 0;
        if (!hasMore || versions.size() == VERSIONS_MAX || isLate) return end;
        var past = RequestContext.newBuilder().setLevel(ConsistencyLevel.AT_REVISION);
        past.setKeyspace(keyspace)
                .setKnowsPartitions(true)
                .setAtRevision(versions.getLast().modRevision() - 1);
        return get(key, past.build())
                .handle((earlier, failure) -> failure == null ? earlier.keys() : List.<Key>of())
                .thenCompose(earlier -> {
                    if (earlier.isEmpty()) return end;
                    var all = Stream.concat(versions.stream(), earlier.stream()).toList();
                    var longer = new Found(all, true, found.header());
                    return withEarlier(keyspace, key, longer, endNanos);
                });
    }

    private CompletionStage<Found> get(Bytes key, RequestContext context) {
        var request =
                GetRequest.newBuilder().setContext(context).setKey(Payloads.toWire(key)).build();
        return client.callIn(context.getKeyspace(), KvGrpc.getGetMethod(), request, List::getFirst)
                .thenApply(InternalKeyReader::found);
    }

    private static Found found(GetResponse response) {
        List<Key> keys =
                response.hasKv()
                        ? List.of(key(response.getKv()))
                        : response.getSiblingsList().stream()
                                .map(value -> key(KeyValue.newBuilder().setValue(value).build()))
                                .toList();
        return new Found(keys, false, response.getHeader());
    }

    private static Key key(KeyValue kv) {
        ByteString value = kv.getValue();
        return new Key(
                base64(kv.getKey()),
                base64(value.substring(0, Math.min(value.size(), VALUE_BYTES_MAX))),
                value.size(),
                kv.getCreateRevision(),
                kv.getModRevision(),
                kv.getVersion());
    }

    static String base64(ByteString bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.toByteArray());
    }

    private static String keysJson(Found found) {
        JsonText json = page(found.header(), found.hasMore()).list("keys");
        for (Key key : found.keys()) {
            json.object()
                    .field("key", key.key())
                    .field("value", key.value())
                    .field("bytes", key.valueBytes())
                    .field("created", key.createRevision())
                    .field("modified", key.modRevision())
                    .field("version", key.version())
                    .end();
        }
        return json.endList().end().toString();
    }

    static JsonText page(ResponseHeader header, boolean hasMore) {
        var json = new JsonText().object().field("revision", header.getRevision());
        return json.field("node", header.getNode()).field("more", hasMore);
    }

    static RequestContext now(String keyspace, ReadLevel level) {
        return RequestContext.newBuilder()
                .setKeyspace(keyspace)
                .setKnowsPartitions(true)
                .setLevel(
                        switch (level) {
                            // Leave the level unspecified, so that the server uses the strongest
                            // level that the keyspace supports.
                            case LINEARIZABLE -> ConsistencyLevel.CONSISTENCY_LEVEL_UNSPECIFIED;
                            case EVENTUAL -> ConsistencyLevel.EVENTUAL;
                        })
                .build();
    }
}
