package io.quorate.adapter.http;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A console that answers with what it was asked. */
class EchoingConsole implements Console {

    @Override
    public CompletionStage<String> clusterState(Optional<Visitor> visitor) {
        return CompletableFuture.completedStage("{\"now\":1}");
    }

    @Override
    public CompletionStage<String> query(Optional<Visitor> visitor, Query question) {
        return CompletableFuture.completedStage(
                switch (question) {
                    case Query.Keyspaces(int countMax, var level) ->
                            countMax + " keyspaces " + level;
                    case Query.Keys(String keyspace, byte[] prefix, _, var level) ->
                            "keys " + keyspace + "/" + text(prefix) + " " + level;
                    case Query.Leases _,
                            Query.Locks _,
                            Query.Users _,
                            Query.Roles _,
                            Query.Stats _ ->
                            question.toString();
                    case Query.History(String keyspace, byte[] key, var level) ->
                            "history " + keyspace + "/" + text(key) + " " + level;
                });
    }

    @Override
    public boolean allowsChanges() {
        return true;
    }

    @Override
    public CompletionStage<Outcome> change(Optional<Visitor> visitor, Change change) {
        return CompletableFuture.completedStage(
                switch (change) {
                    case Change.Put(String keyspace, byte[] key, byte[] value) ->
                            new Outcome.NotDone(
                                    "put " + keyspace + "/" + text(key) + " " + text(value));
                    case Change.Delete(String keyspace, byte[] key) ->
                            new Outcome.NotDone("delete " + keyspace + "/" + text(key));
                });
    }

    static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
