package io.quorate.client;

import io.quorate.client.core.Reason;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The operations on keys, which a {@link KvClient} and its {@link Session}s offer. */
public sealed interface Kv permits KvClient, Session {

    /**
     * Stores a value under a key.
     *
     * @throws KvException if the operation failed or its outcome is unknown
     */
    PutResult put(Bytes key, Bytes value);

    /**
     * Stores a value under a key. The cluster removes the key when the given lease ends.
     *
     * @param lease the id of a granted lease; 0: none
     * @throws KvException if the operation failed or its outcome is unknown
     */
    PutResult put(Bytes key, Bytes value, long lease);

    /**
     * Stores a value under a key. The cluster removes the key after {@code ttl}, unless the key is
     * put again.
     *
     * @param ttl 1 second to 30 days
     * @throws KvException if the operation failed or its outcome is unknown
     */
    PutResult put(Bytes key, Bytes value, Duration ttl);

    /** Stores a value under a key. */
    CompletableFuture<PutResult> putAsync(Bytes key, Bytes value);

    /** Stores a value. The key is removed when the given lease ends; lease 0 means none. */
    CompletableFuture<PutResult> putAsync(Bytes key, Bytes value, long lease);

    /** Puts a key that expires after {@code ttl} (1 second to 30 days) unless it is put again. */
    CompletableFuture<PutResult> putAsync(Bytes key, Bytes value, Duration ttl);

    /**
     * Stores a value in a quorum keyspace, replacing the values that the causal context has seen.
     *
     * @throws KvException if the operation failed or its outcome is unknown
     */
    PutResult put(Bytes key, Bytes value, KeyContext seen);

    /** Stores a value in a quorum keyspace, replacing the values that the context has seen. */
    CompletableFuture<PutResult> putAsync(Bytes key, Bytes value, KeyContext seen);

    /**
     * Stores an expiring value in a quorum keyspace, replacing the values that the context has
     * seen.
     *
     * @param ttl 1 second to 30 days
     * @throws KvException if the operation failed or its outcome is unknown
     */
    PutResult put(Bytes key, Bytes value, KeyContext seen, Duration ttl);

    /** Stores an expiring value in a quorum keyspace, replacing the values the context has seen. */
    CompletableFuture<PutResult> putAsync(Bytes key, Bytes value, KeyContext seen, Duration ttl);

    /**
     * Changes a counter or a set in a quorum keyspace. The client never retries an update whose
     * outcome is unknown.
     *
     * @throws KvException if the operation failed or its outcome is unknown
     */
    UpdateResult update(Bytes key, Update update);

    /** Changes a counter or a set in a quorum keyspace. */
    CompletableFuture<UpdateResult> updateAsync(Bytes key, Update update);

    /**
     * Adds to a counter, and returns its sum as far as the replicas that answered know it.
     *
     * @throws KvException if the operation failed or its outcome is unknown. Another attempt may
     *     then count twice
     */
    default long increment(Bytes key, long amount) {
        return update(key, new Update.Increment(amount)).sum();
    }

    /**
     * Reads a counter; 0 if it does not exist. {@link #get} returns it as decimal text.
     *
     * @throws KvException if the read failed, or the value is not a 64-bit number
     */
    default long counter(Bytes key) {
        String sum = get(key).kv().map(kv -> kv.value().text().orElse("")).orElse("0");
        try {
            return Long.parseLong(sum);
        } catch (NumberFormatException other) {
            throw sum.matches("-?[0-9]+")
                    ? KvException.notDone(Reason.OVERFLOW, "the counter does not fit into 64 bits")
                    : KvException.invalid("the value is no counter");
        }
    }

    /**
     * Adds an element to a set. {@link #siblings} reads the elements.
     *
     * @throws KvException if the operation failed or its outcome is unknown
     */
    default UpdateResult addElement(Bytes key, Bytes element) {
        return update(key, new Update.Add(element, Duration.ZERO));
    }

    /**
     * Removes an element from a set.
     *
     * @throws KvException if the operation failed or its outcome is unknown
     */
    default UpdateResult removeElement(Bytes key, Bytes element) {
        return update(key, new Update.Remove(element));
    }

    /**
     * Reads all values of a key, or the elements of a set. Only a quorum keyspace can have several.
     *
     * @throws KvException if the read failed
     */
    Siblings siblings(Bytes key);

    /** Reads all values of a key. */
    CompletableFuture<Siblings> siblingsAsync(Bytes key);

    /**
     * Reads all values of a key in a quorum keyspace, and replaces them with their merge. If that
     * write is refused because other writers have added too many siblings, this method reads and
     * merges again, until the timeout.
     *
     * @param merge gets no value, one, or several. It may be called more than once
     * @throws KvException if the operation failed or its outcome is unknown
     */
    PutResult resolve(Bytes key, Function<List<Bytes>, Bytes> merge);

    /**
     * Reads one key.
     *
     * @throws ConflictException if it has several values
     * @throws KvException if the read failed
     */
    GetResult get(Bytes key);

    /** Reads one key. */
    CompletableFuture<GetResult> getAsync(Bytes key);

    /**
     * Removes a key.
     *
     * @throws KvException if the operation failed or its outcome is unknown
     */
    DeleteResult delete(Bytes key);

    /** Removes a key. */
    CompletableFuture<DeleteResult> deleteAsync(Bytes key);

    /**
     * In a quorum keyspace, removes those values of a key that the causal context covers. With
     * {@link KeyContext#NONE} it does the same as {@link #delete(Bytes)}.
     *
     * @throws KvException if the operation failed or its outcome is unknown
     */
    DeleteResult delete(Bytes key, KeyContext seen);

    /** In a quorum keyspace, deletes a key's values that the causal context {@code seen} covers. */
    CompletableFuture<DeleteResult> deleteAsync(Bytes key, KeyContext seen);

    /**
     * Removes the keys of a range, as one change; at most 10,000 keys and 2 MiB of values.
     *
     * @throws KvException if the operation failed or its outcome is unknown
     */
    DeleteResult delete(Keys keys);

    /** Removes the keys of a range, as one change; at most 10,000 keys and 2 MiB of values. */
    CompletableFuture<DeleteResult> deleteAsync(Keys keys);

    /**
     * Runs a transaction.
     *
     * @throws KvException if the operation failed or its outcome is unknown
     */
    TxnResult txn(Txn txn);

    /** Runs a transaction. */
    CompletableFuture<TxnResult> txnAsync(Txn txn);

    /**
     * Reads a whole range at one revision. The result may have at most {@link
     * Limits#GATHERED_BYTES_MAX} bytes of keys and values.
     *
     * @throws KvException if the read failed
     */
    RangeResult range(RangeQuery query);

    /** Reads a range as a whole, at one revision; at most {@link Limits#GATHERED_BYTES_MAX}. */
    CompletableFuture<RangeResult> rangeAsync(RangeQuery query);

    /** Reads a range page by page, at one revision, whatever its size. */
    RangePages pages(RangeQuery query);

    /**
     * Lists one level of keys and folders at one revision. Their names may have at most {@link
     * Limits#GATHERED_BYTES_MAX} bytes.
     *
     * @throws KvException if the read failed
     */
    ListResult list(ListQuery query);

    /** Lists one level of keys and folders at one revision. */
    CompletableFuture<ListResult> listAsync(ListQuery query);

    /**
     * Counts the keys of a range at one revision. The server does the counting.
     *
     * @throws KvException if the read failed
     */
    CountResult count(RangeQuery query);

    /** Counts the keys of a range at one revision. The server does the counting. */
    CompletableFuture<CountResult> countAsync(RangeQuery query);

    /**
     * Runs a transaction across keyspaces. It ignores this client's own keyspace.
     *
     * @throws KvException if the operation failed or its outcome is unknown
     */
    MultiTxnResult txn(MultiTxn txn);

    /** Runs a transaction across keyspaces. */
    CompletableFuture<MultiTxnResult> txnAsync(MultiTxn txn);

    /**
     * Runs a function as a transaction, and returns its result. The function runs again if a key
     * that it has read changes before the commit, so it must have no other effects. If it throws,
     * nothing is written. It may read and write 128 keys in each group.
     *
     * @throws KvException with {@code TXN_ABORTED} if no run has committed within the timeout; or
     *     if a read or the commit failed. {@link KvClient#exactlyOnce} avoids unknown outcomes
     */
    <T> T transact(Function<Transaction, T> body);
}
