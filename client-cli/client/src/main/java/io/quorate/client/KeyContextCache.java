package io.quorate.client;

import io.quorate.client.core.Reason;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Caches the latest causal context of each key that a session has used recently. Thread-safe.
 *
 * <p>A context is <em>complete</em> if it covers every value of its key that the session has read
 * or written. Tokens and ranges carry no contexts, so a session can know more than this cache. A
 * put may use an incomplete context, and at worst adds a sibling. A delete must not, because the
 * key would stay.
 */
final class KeyContextCache {

    /**
     * The most keys with a cached causal context. A put of an evicted key has no context, so it
     * creates a sibling instead of replacing the old value.
     */
    private static final int KEYS_MAX = 1_024;

    private record Place(String keyspace, Bytes key) {}

    private record Known(int ring, KeyContext context, boolean isComplete, long changedAt) {}

    private final Map<Place, Known> contexts = new LinkedHashMap<>();

    /** A logical clock that counts the changes of this cache, to detect overlapping calls. */
    private long clock;

    /** When the session last may have learned of a key that is not cached; 0 if never. */
    private long uncachedAt;

    synchronized KeyContext of(String keyspace, Bytes key) {
        Known known = contexts.get(new Place(keyspace, key));
        return known == null ? KeyContext.NONE : known.context();
    }

    /** The causal context for a delete. With {@code NONE}, the delete reads the key first. */
    synchronized KeyContext toDelete(String keyspace, Bytes key) {
        Known known = contexts.get(new Place(keyspace, key));
        return known != null && known.isComplete() ? known.context() : KeyContext.NONE;
    }

    /** Records that the session has taken over a token, which may cover any key of these rings. */
    void merged(Set<Integer> rings) {
        if (!rings.isEmpty()) markIncomplete((place, known) -> rings.contains(known.ring()));
    }

    /** Records that a response without contexts may have shown these keys to the session. */
    void shown(String keyspace, Predicate<Bytes> keys) {
        markIncomplete(
                (place, known) -> place.keyspace().equals(keyspace) && keys.test(place.key()));
    }

    private synchronized void markIncomplete(BiPredicate<Place, Known> which) {
        uncachedAt = ++clock;
        contexts.replaceAll((place, known) ->
                which.test(place, known)
                        ? new Known(known.ring(), known.context(), false, clock)
                        : known);
    }

    /**
     * Begins a call for one key. Call this before reading the session's token for the request.
     *
     * @param sent the causal context of a write; {@code NONE} for a read
     * @param provesComplete whether a response's context is complete, whatever the cache held
     */
    synchronized Call begin(
            String keyspace, Bytes key, KeyContext sent, Predicate<QuorumReceipt> provesComplete) {
        return new Call(new Place(keyspace, key), sent, provesComplete, clock);
    }

    private synchronized void record(Call call, Header response) {
        Known known = contexts.remove(call.place);
        if (response.quorum().isEmpty()) return;
        long changedAt = known == null ? uncachedAt : known.changedAt();
        boolean wasSentComplete =
                known == null
                        ? uncachedAt == 0
                        : known.isComplete() && known.context().equals(call.sent);
        boolean isComplete =
                changedAt <= call.beganAt
                        && !response.context().equals(KeyContext.NONE)
                        && (wasSentComplete || call.provesComplete.test(response.quorum().get()));
        contexts.put(
                call.place, new Known(response.group(), response.context(), isComplete, ++clock));
        if (contexts.size() <= KEYS_MAX) return;
        contexts.remove(contexts.keySet().iterator().next());
        uncachedAt = clock;
    }

    /**
     * Drops a key's cached causal context if it did not come from the keyspace's current group. A
     * different group means that the keyspace was deleted and recreated, so the context is invalid.
     */
    private synchronized void removeUnlessIn(Optional<Integer> group, Place place) {
        Known known = contexts.get(place);
        if (known != null && !group.equals(Optional.of(known.ring()))) contexts.remove(place);
    }

    /** A call for one key that has not ended yet. */
    final class Call {

        private final Place place;
        private final KeyContext sent;
        private final Predicate<QuorumReceipt> provesComplete;
        private final long beganAt;

        private Call(
                Place place, KeyContext sent, Predicate<QuorumReceipt> provesComplete, long now) {
            this.place = place;
            this.sent = sent;
            this.provesComplete = provesComplete;
            this.beganAt = now;
        }

        /**
         * Wraps a completion, so that the response's causal context is cached before the caller
         * gets the result. {@code group}, called on the event loop, gives the keyspace's group if
         * known.
         */
        <T extends CallResult> Completion<T> recording(
                Supplier<Optional<Integer>> group, Completion<T> caller) {
            return new Completion<>() {
                @Override
                public void succeeded(T result) {
                    record(Call.this, result.header());
                    caller.succeeded(result);
                }

                @Override
                public void failed(KvException why) {
                    if (why.ofRing().isPresent()) record(Call.this, why.ofRing().get());
                    else if (why instanceof OutcomeUnknownException)
                        shown(place.keyspace(), place.key()::equals);
                    if (why.reason() == Reason.INVALID) removeUnlessIn(group.get(), place);
                    caller.failed(why);
                }
            };
        }
    }
}
