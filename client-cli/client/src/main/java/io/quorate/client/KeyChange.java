package io.quorate.client;

import java.util.Optional;

/** What a revision did to one key. */
public sealed interface KeyChange {

    /** The key. */
    Bytes key();

    /** The version that the change replaced; empty if there was none or the query did not ask. */
    Optional<KeyValue> previous();

    /** The key was put. */
    record Put(KeyValue kv, Optional<KeyValue> previous) implements KeyChange {

        @Override
        public Bytes key() {
            return kv.key();
        }
    }

    /** The key was deleted. */
    record Delete(Bytes key, Optional<KeyValue> previous) implements KeyChange {}
}
