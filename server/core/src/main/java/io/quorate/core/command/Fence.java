package io.quorate.core.command;

import io.quorate.core.Bytes;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

/**
 * A condition that a lock is still held. A change with a fence takes effect only under that
 * condition. The fence names the key that holds the lock and that key's create revision, like
 * etcd's owner key.
 *
 * <p>That is enough. Of all clients that ask for a lock, the one with the lowest create revision
 * holds it, and new ones always get a higher revision. So a holder keeps the lock until its key is
 * deleted, and a key that is created again has another create revision. Because later holders have
 * higher create revisions, other systems can use the revision as a fencing token (Kleppmann, "How
 * to do distributed locking", 2016).
 *
 * @param createRevision at least 1
 */
public record Fence(int keyspace, Bytes key, long createRevision) {

    void write(RowWriter to) {
        to.varint(keyspace).sized(key).varint(createRevision);
    }

    static Fence read(RowReader from) {
        return new Fence(from.intVarint(), from.sized(), from.varint());
    }
}
