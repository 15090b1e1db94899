package io.quorate.adapter.http;

import io.quorate.replica.api.ReplicaInput.ReadLevel;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The web console's backend. It is called on the HTTP server's only thread, so it must not block.
 * The results are JSON, and may come on any thread. Failure messages are for people.
 *
 * <p>While authentication is on, each method runs with the caller's permissions only. If they do
 * not suffice, a query or a change fails with an {@link AccessRefusal}.
 */
public interface Console {

    /**
     * The cluster's state as JSON. The server polls it once a second for each console user, however
     * many browser tabs that user has open.
     */
    CompletionStage<String> clusterState(Optional<Visitor> visitor);

    CompletionStage<String> query(Optional<Visitor> visitor, Query request);

    /** Whether the page may change keys. */
    boolean allowsChanges();

    /** Changes a key. Only denied access fails the future; the result reports other errors. */
    CompletionStage<Outcome> change(Optional<Visitor> visitor, Change change);

    /** A query about the cluster or its contents. Keys may be any bytes. */
    sealed interface Query {

        /** Asks for each member's disk, replicas, and newest samples of load. */
        record Stats(int samplesMax) implements Query {}

        record Keyspaces(int countMax, ReadLevel level) implements Query {}

        /** Asks for a page of the keys and folders under a prefix, after a name if one is given. */
        record Keys(String keyspace, byte[] prefix, byte[] after, ReadLevel level)
                implements Query {}

        /** Asks for the leases of a keyspace's group. */
        record Leases(String keyspace, ReadLevel level) implements Query {}

        /** Asks for the locks and elections whose names begin with {@code prefix}. */
        record Locks(String keyspace, byte[] prefix, ReadLevel level) implements Query {}

        record Users() implements Query {}

        record Roles() implements Query {}

        /** Asks for a key and its earlier versions. */
        record History(String keyspace, byte[] key, ReadLevel level) implements Query {}
    }

    sealed interface Change {

        record Put(String keyspace, byte[] key, byte[] value) implements Change {}

        record Delete(String keyspace, byte[] key) implements Change {}
    }

    /** The outcome of a change: done, definitely not done, or unknown. */
    sealed interface Outcome {

        record Done(long revision) implements Outcome {}

        /** The change did not take effect, and cannot take effect later. */
        record NotDone(String why) implements Outcome {}

        /** The change may have been done, or may still be. */
        record Unknown(String why) implements Outcome {}
    }
}
