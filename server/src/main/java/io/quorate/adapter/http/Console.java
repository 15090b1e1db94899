package io.quorate.adapter.http;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The content of the console's page. It is called on the thread that serves all pages, so it must
 * not block. The results are JSON, and may come on any thread. The messages of failures are for
 * people.
 *
 * <p>While users are on, each method acts for a visitor, and with its rights alone. If they do not
 * suffice, a query or a change fails with an {@link AccessRefusal}.
 */
public interface Console {

    /** The current state of the cluster. Called once a second for all open pages of a visitor. */
    CompletionStage<String> clusterState(Optional<Visitor> visitor);

    /** Queries keys and keyspaces. */
    CompletionStage<String> query(Optional<Visitor> visitor, Query request);

    /** Whether the page may change keys. */
    boolean allowsChanges();

    /** Changes a key. The outcome is the result, so the stage fails only with a refusal. */
    CompletionStage<Outcome> change(Optional<Visitor> visitor, Change change);

    /** How current a response must be. */
    enum Freshness {
        LINEARIZABLE,
        /** The state of this node, even without a leader. */
        EVENTUAL
    }

    /** A query about keys or keyspaces. Keys may be any bytes. */
    sealed interface Query {

        Freshness freshness();

        /** Asks for all keyspaces. */
        record Keyspaces(Freshness freshness) implements Query {}

        /** Asks for the first keys of a keyspace with a prefix. */
        record Keys(String keyspace, byte[] prefix, Freshness freshness) implements Query {}

        /** Asks for a key and its earlier versions. */
        record History(String keyspace, byte[] key, Freshness freshness) implements Query {}
    }

    /** A change of a key. */
    sealed interface Change {

        /** Puts a value. */
        record Put(String keyspace, byte[] key, byte[] value) implements Change {}

        /** Deletes the key. */
        record Delete(String keyspace, byte[] key) implements Change {}
    }

    /** The outcome of a change. There is no fourth case. */
    sealed interface Outcome {

        /** The change was done. */
        record Done(long revision) implements Outcome {}

        /** The change was not done, and never will be. */
        record NotDone(String why) implements Outcome {}

        /** The change may have been done, or may still be. */
        record Unknown(String why) implements Outcome {}
    }
}
