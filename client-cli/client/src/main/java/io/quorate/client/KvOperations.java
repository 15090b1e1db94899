package io.quorate.client;

import com.google.protobuf.MessageLite;

import io.grpc.MethodDescriptor;
import io.quorate.client.core.CallKind;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** The operations on keys, in the three forms that {@link KvClient} describes. */
abstract sealed class KvOperations implements Kv permits KvClient {

    final ClientContext core;
    final CallFactory calls;

    KvOperations(ClientContext core, CallFactory calls) {
        this.core = core;
        this.calls = calls;
    }

    @Override
    public PutResult put(Bytes key, Bytes value) {
        return await(future -> calls.put(key, value, future));
    }

    @Override
    public CompletableFuture<PutResult> putAsync(Bytes key, Bytes value) {
        return async(future -> calls.put(key, value, future));
    }

    @Override
    public PutResult put(Bytes key, Bytes value, long lease) {
        return await(future -> calls.put(key, value, KeyExpiry.of(lease), future));
    }

    @Override
    public PutResult put(Bytes key, Bytes value, Duration ttl) {
        return await(future -> calls.put(key, value, KeyExpiry.of(ttl), future));
    }

    @Override
    public CompletableFuture<PutResult> putAsync(Bytes key, Bytes value, long lease) {
        return async(future -> calls.put(key, value, KeyExpiry.of(lease), future));
    }

    @Override
    public CompletableFuture<PutResult> putAsync(Bytes key, Bytes value, Duration ttl) {
        return async(future -> calls.put(key, value, KeyExpiry.of(ttl), future));
    }

    /** Stores a value under a key. */
    public void put(Bytes key, Bytes value, Completion<? super PutResult> completion) {
        begin(completion, guarded -> calls.put(key, value, guarded));
    }

    @Override
    public PutResult put(Bytes key, Bytes value, KeyContext seen) {
        return await(future -> calls.replacing(seen).put(key, value, future));
    }

    @Override
    public CompletableFuture<PutResult> putAsync(Bytes key, Bytes value, KeyContext seen) {
        return async(future -> calls.replacing(seen).put(key, value, future));
    }

    /** Stores a value in a quorum keyspace, in place of those that an earlier response knew. */
    public void put(
            Bytes key, Bytes value, KeyContext seen, Completion<? super PutResult> completion) {
        begin(completion, guarded -> calls.replacing(seen).put(key, value, guarded));
    }

    @Override
    public Siblings siblings(Bytes key) {
        return await(future -> calls.siblings(key, future));
    }

    @Override
    public CompletableFuture<Siblings> siblingsAsync(Bytes key) {
        return async(future -> calls.siblings(key, future));
    }

    /** Reads all values of a key. */
    public void siblings(Bytes key, Completion<? super Siblings> completion) {
        begin(completion, guarded -> calls.siblings(key, guarded));
    }

    @Override
    public GetResult get(Bytes key) {
        return await(future -> calls.get(key, future));
    }

    @Override
    public CompletableFuture<GetResult> getAsync(Bytes key) {
        return async(future -> calls.get(key, future));
    }

    /** Reads one key for the client itself: the future completes on the event loop. */
    CompletableFuture<GetResult> found(Bytes key) {
        return CallFutures.start(future -> calls.get(key, future));
    }

    /** Reads one key. */
    public void get(Bytes key, Completion<? super GetResult> completion) {
        begin(completion, guarded -> calls.get(key, guarded));
    }

    @Override
    public DeleteResult delete(Bytes key) {
        return await(future -> calls.delete(Keys.of(key), future));
    }

    @Override
    public CompletableFuture<DeleteResult> deleteAsync(Bytes key) {
        return async(future -> calls.delete(Keys.of(key), future));
    }

    /** Removes a key. */
    public void delete(Bytes key, Completion<? super DeleteResult> completion) {
        begin(completion, guarded -> calls.delete(Keys.of(key), guarded));
    }

    @Override
    public DeleteResult delete(Bytes key, KeyContext seen) {
        return await(future -> calls.replacing(seen).delete(Keys.of(key), future));
    }

    @Override
    public CompletableFuture<DeleteResult> deleteAsync(Bytes key, KeyContext seen) {
        return async(future -> calls.replacing(seen).delete(Keys.of(key), future));
    }

    @Override
    public DeleteResult delete(Keys keys) {
        return await(future -> calls.delete(keys, future));
    }

    @Override
    public CompletableFuture<DeleteResult> deleteAsync(Keys keys) {
        return async(future -> calls.delete(keys, future));
    }

    @Override
    public TxnResult txn(Txn txn) {
        return await(future -> calls.txn(txn, future));
    }

    @Override
    public CompletableFuture<TxnResult> txnAsync(Txn txn) {
        return async(future -> calls.txn(txn, future));
    }

    /** Runs a transaction. */
    public void txn(Txn txn, Completion<? super TxnResult> completion) {
        begin(completion, guarded -> calls.txn(txn, guarded));
    }

    @Override
    public RangeResult range(RangeQuery query) {
        return await(future -> calls.range(query, future));
    }

    @Override
    public CompletableFuture<RangeResult> rangeAsync(RangeQuery query) {
        return async(future -> calls.range(query, future));
    }

    @Override
    public RangePages pages(RangeQuery query) {
        checkNotOnLoop();
        return calls.pages(query, page -> {});
    }

    @Override
    public CountResult count(RangeQuery query) {
        return await(future -> calls.count(query, future));
    }

    @Override
    public CompletableFuture<CountResult> countAsync(RangeQuery query) {
        return async(future -> calls.count(query, future));
    }

    /** Sends one request that names its keyspace as its own call, without a sequence number. */
    <Q extends MessageLite, R, T extends CallResult> CompletableFuture<T> request(
            CallKind kind, MethodDescriptor<Q, R> method, Q request, Function<R, T> reader) {
        return request(RoutingMode.GUESSED, kind, method, request, reader);
    }

    /** The same for any request. */
    <Q extends MessageLite, R, T extends CallResult> CompletableFuture<T> request(
            RoutingMode mode,
            CallKind kind,
            MethodDescriptor<Q, R> method,
            Q request,
            Function<R, T> reader) {
        return CallFutures.start(
                future -> calls.unary(mode, kind, method, request, reader, future));
    }

    /** Sends one request to the member at an address. */
    <Q extends MessageLite, R, T extends CallResult> CompletableFuture<T> requestFromMember(
            String address, MethodDescriptor<Q, R> method, Q request, Function<R, T> reader) {
        HostPort.parse(address);
        return CallFutures.start(future -> calls.askOne(address, method, request, reader, future));
    }

    /** The number of the keyspace's group, once the client has registered there. */
    int reach(RoutingMode mode, Optional<GroupRegistrations> with) {
        return this.<Integer>await(future -> calls.reach(mode, with, future));
    }

    /** Sends a background request that may be repeated, however many calls are outstanding. */
    <Q extends MessageLite, R, T extends CallResult> CompletableFuture<T> background(
            MethodDescriptor<Q, R> method, Q request, Function<R, T> reader) {
        core.execute(core::markUsed);
        return CallFutures.start(end -> calls.background(method, request, reader, end));
    }

    /** The future for the user, in place of the one that the event loop completes. */
    <T> CompletableFuture<T> userFuture(CompletableFuture<T> future) {
        return UserFuture.of(core, future);
    }

    /** The same for one of many futures. A failure gets the stack of the given caller. */
    <T> CompletableFuture<T> userFuture(CompletableFuture<T> future, Throwable caller) {
        return UserFuture.of(core, future, caller);
    }

    /** The same. If the user has cancelled the future, {@code unwanted} gets the result. */
    <T> CompletableFuture<T> userFuture(CompletableFuture<T> future, Consumer<T> unwanted) {
        return UserFuture.of(core, future, unwanted);
    }

    private <T> CompletableFuture<T> async(Function<CallFutures.CallFuture<T>, LoopTask> call) {
        return userFuture(CallFutures.start(call));
    }

    private <T> void begin(
            Completion<? super T> completion, Function<Completion<T>, LoopTask> call) {
        Completion<T> guarded = new GuardedCompletion<>(completion);
        try {
            core.execute(call.apply(guarded));
        } catch (KvException notSent) {
            core.execute(() -> guarded.failed(notSent));
        }
    }

    private <T> T await(Function<CallFutures.CallFuture<T>, LoopTask> call) {
        return await(() -> CallFutures.start(call));
    }

    /** Makes a call and waits for its result. On the event loop, the call is not made. */
    <T> T await(Supplier<CompletableFuture<T>> call) {
        checkNotOnLoop();
        return CallFutures.result(call.get());
    }

    void checkNotOnLoop() {
        if (core.isOnLoop()) {
            throw new IllegalStateException(
                    "a blocking call on the client's event loop would wait for itself");
        }
    }

    /** Calls a listener of the user's. */
    ListenerDispatcher dispatcher(Consumer<KvException> ended, Runnable stop) {
        return new ListenerDispatcher(core.callbacks(), ended, stop);
    }

    /** Runs a task on the client's event loop, later; never if it is closed by then. */
    void schedule(long nanos, Runnable task) {
        core.schedule(nanos, task);
    }

    /** The leases that end with this client. */
    HeldLeases heldLeases() {
        return core.heldLeases();
    }

    ClientMetrics metrics() {
        return core.metrics();
    }

    boolean isClosed() {
        return core.isClosed();
    }
}
