package io.quorate.boot.console;

import io.quorate.adapter.http.Console.Query;
import io.quorate.adapter.http.JsonText;
import io.quorate.api.console.InternalKeyReader;
import io.quorate.api.console.InternalKeyReader.AllKeyspaces;
import io.quorate.api.console.InternalKeyReader.Found;
import io.quorate.api.console.InternalKeyReader.Key;
import io.quorate.api.console.InternalKeyReader.Keyspace;
import io.quorate.core.Bytes;
import io.quorate.replica.api.ReplicaInput.ReadLevel;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Reads keys and keyspaces for the console. Any thread may use it. */
final class KeyBrowser {

    /** How many versions of a key's history are shown. */
    private static final int VERSIONS_MAX = 20;

    /** The time limit for reading a key's history. The versions found by then are shown. */
    private static final long HISTORY_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

    /** How many queries run at once. Each may hold a page of keys, and takes the replica's time. */
    private static final int REQUESTS_MAX = 8;

    private final Semaphore permits = new Semaphore(REQUESTS_MAX);

    CompletionStage<String> query(InternalKeyReader keys, Query question) {
        if (!permits.tryAcquire()) {
            return CompletableFuture.failedStage(
                    new IllegalStateException(
                            "too many requests to look at keys: try again in a moment"));
        }
        return execute(keys, question).whenComplete((_, _) -> permits.release());
    }

    private static CompletionStage<String> execute(InternalKeyReader keys, Query question) {
        ReadLevel level = question.level();
        return switch (question) {
            case Query.Keyspaces _ -> keys.keyspaces(level).thenApply(KeyBrowser::json);
            case Query.Keys(String keyspace, byte[] prefix, _) ->
                    keys.keys(keyspace, Bytes.wrap(prefix), level).thenApply(KeyBrowser::json);
            case Query.History(String keyspace, byte[] key, _) ->
                    history(keys, keyspace, Bytes.wrap(key), level).thenApply(KeyBrowser::json);
        };
    }

    private static CompletionStage<Found> history(
            InternalKeyReader keys, String keyspace, Bytes key, ReadLevel level) {
        long startNanos = System.nanoTime();
        return keys.get(keyspace, key, level)
                .thenCompose(
                        now ->
                                new HistoryWalk(keys, keyspace, key, now, startNanos)
                                        .before(new ArrayList<>(now.keys())));
    }

    /** Reads a key's earlier versions, newest first, within the retained history. */
    private record HistoryWalk(
            InternalKeyReader keys, String keyspace, Bytes key, Found now, long startNanos) {

        CompletionStage<Found> before(List<Key> versions) {
            if (versions.isEmpty() || versions.getLast().version() <= 1) return end(versions);
            long revision = versions.getLast().modRevision() - 1;
            boolean isLate = System.nanoTime() - startNanos > HISTORY_NANOS_MAX;
            if (versions.size() == VERSIONS_MAX || isLate) return end(versions);
            return keys.get(keyspace, key, revision)
                    .handle((then, failure) -> failure == null ? then.keys() : List.<Key>of())
                    .thenCompose(
                            then -> {
                                if (then.isEmpty()) return end(versions);
                                versions.addAll(then);
                                return before(versions);
                            });
        }

        private CompletionStage<Found> end(List<Key> versions) {
            boolean hasMore = !versions.isEmpty() && versions.getLast().version() > 1;
            return CompletableFuture.completedStage(
                    new Found(versions, hasMore, now.revision(), now.node()));
        }
    }

    private static JsonText page(long revision, String node, boolean hasMore) {
        var json = new JsonText().object();
        return json.field("revision", revision).field("node", node).field("more", hasMore);
    }

    private static String json(Found found) {
        JsonText json = page(found.revision(), found.node(), found.hasMore()).list("keys");
        for (Key key : found.keys()) {
            json.object()
                    .field("key", base64(key.key()))
                    .field("value", base64(key.value()))
                    .field("bytes", key.valueBytes())
                    .field("created", key.createRevision())
                    .field("modified", key.modRevision())
                    .field("version", key.version())
                    .end();
        }
        return json.endList().end().toString();
    }

    private static String json(AllKeyspaces all) {
        JsonText json = page(all.revision(), all.node(), all.hasMore()).list("keyspaces");
        for (Keyspace keyspace : all.keyspaces()) {
            json.object()
                    .field("name", keyspace.name())
                    .field("keys", keyspace.keys())
                    .field("bytes", keyspace.bytes())
                    .field("keysMax", keyspace.keysMax())
                    .field("bytesMax", keyspace.bytesMax())
                    .field("valueBytesMax", keyspace.valueBytesMax())
                    .field("created", keyspace.createdRevision())
                    .end();
        }
        return json.endList().end().toString();
    }

    private static String base64(Bytes bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.toArray());
    }
}
