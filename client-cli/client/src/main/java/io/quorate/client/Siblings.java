package io.quorate.client;

import io.quorate.client.core.Reason;

import java.util.List;
import java.util.function.Function;

/** All values of a key: none if it does not exist, and several after concurrent writes. */
public record Siblings(Header header, List<Bytes> values) implements CallResult {

    /** The causal context with which a write replaces all these values. */
    public KeyContext context() {
        return header.context();
    }

    /** Implements {@link Kv#resolve}: reads the siblings, merges them and writes the result. */
    static PutResult resolve(
            Kv store, Bytes key, Function<List<Bytes>, Bytes> merge, long timeoutNanos) {
        long end = System.nanoTime() + timeoutNanos;
        while (true) {
            Siblings found = store.siblings(key);
            Bytes merged = merge.apply(found.values());
            try {
                return store.put(key, merged, found.context());
            } catch (NotDoneException why) {
                if (why.reason() != Reason.SIBLINGS_FULL || System.nanoTime() - end >= 0) throw why;
            }
        }
    }
}
