package io.quorate.api.group;

import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.auth.ReadGuard;
import io.quorate.call.FailureCallback;
import io.quorate.call.GrpcErrors;
import io.quorate.call.KeyspaceErrors;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.transport.Responses;
import io.quorate.v1.RequestContext;

import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * Resolves keyspace names in the state that this node has applied. A node that does not know a name
 * may just be lagging, so a name is reported as unknown only after a linearizable read has not
 * found it either. Runs on the event loop.
 *
 * @param mailbox posts requests to the group's replica on this node
 * @param applied looks up a keyspace by name, among those stored in this group's applied state
 * @param directory supplies the keyspace directory, which locates the keyspaces of other groups
 */
public record KeyspaceResolver(
        Consumer<ReplicaInput> mailbox,
        GrpcErrors failures,
        Function<String, Optional<Keyspace>> applied,
        Supplier<Directory> directory) {

    /** A keyspace id that is never assigned. The state machine refuses every command for it. */
    private static final int NONE = 0;

    public interface KeyspaceReader {
        /**
         * Called once {@code state} is fresh enough for the read's consistency level, and contains
         * the keyspace.
         */
        void serve(KeyValueMachine state, ReplicaPosition position, int keyspace);
    }

    /** A copy of this resolver that looks up unknown keyspace names in {@code others}. */
    public KeyspaceResolver with(Function<String, Optional<Keyspace>> others) {
        return new KeyspaceResolver(
                mailbox,
                failures,
                name -> applied.apply(name).or(() -> others.apply(name)),
                directory);
    }

    /**
     * Looks up a keyspace's id by name, in the state that this node has applied. Empty if the
     * keyspace is unknown here, or is stored in another consensus group.
     */
    public Optional<Integer> find(String name) {
        boolean isDefault = name.isEmpty() || name.equals(Keyspaces.DEFAULT_NAME);
        if (!isDefault) return applied.apply(name).map(Keyspace::id);
        return failures.group().isFirst() ? Optional.of(Keyspaces.DEFAULT) : Optional.empty();
    }

    /**
     * The revision at which the named keyspace was created. An earlier revision could belong to a
     * deleted keyspace of the same name.
     *
     * <p>That risk exists only in the metadata group (group 1), where many keyspaces share one
     * revision counter. In any other group, this method returns 0.
     */
    public long createdRevision(String name) {
        if (!failures.group().isFirst()) return 0;
        return applied.apply(name).map(Keyspace::createdRevision).orElse(0L);
    }

    /**
     * Whether {@code revision} could belong to a deleted keyspace that had the same name.
     *
     * <p>Deleting a keyspace records a "revision mark" for its name. No revision of the deleted
     * keyspace is above that mark. Deletions before cluster version 10 recorded no mark, so this
     * method can miss them.
     */
    public boolean mayBeOfDeleted(KeyValueMachine state, String name, long revision) {
        return revision < createdRevision(name) && revision <= state.revisionMarks().of(name);
    }

    /**
     * Looks up the id of the keyspace that a write's fencing token names. That keyspace holds the
     * lock.
     *
     * <p>The lock and the write must be in the same consensus group. Throws a gRPC error if the
     * lock's keyspace is, or might be, in another group.
     *
     * <p>If the keyspace is known not to exist, returns an unused id. The state machine then
     * rejects the token as stale.
     */
    public int ofFence(String name) {
        Optional<Integer> here = find(name);
        if (here.isPresent()) return here.get();
        if (failures.group().isFirst() && route(name).isEmpty()) return NONE;
        throw KeyspaceErrors.fenceInOtherGroup();
    }

    private Optional<StatusRuntimeException> route(String name) {
        return directory.get().named(name).map(KeyspaceErrors::inOtherGroup);
    }

    private StatusRuntimeException notHere(String name) {
        return route(name).orElseGet(() -> KeyspaceErrors.notFound(name));
    }

    /**
     * The id of a write's keyspace. Empty if this node does not know that keyspace. Also empty if
     * the write has a fencing token from a keyspace that this node does not know.
     */
    public Optional<Integer> ofWrite(RequestContext write) {
        boolean knowsFence = !write.hasFence() || find(write.getFence().getKeyspace()).isPresent();
        return knowsFence ? find(write.getKeyspace()) : Optional.empty();
    }

    /**
     * Looks up the id of a write's keyspace, and passes the id to {@code then}. Writes carry the id
     * instead of the name, so that a delayed write cannot land in a new keyspace of the same name.
     *
     * <p>If this node knows the keyspace, {@code then} runs at once, and its exceptions propagate
     * out of this method. Otherwise {@code then} runs after the node has caught up, and a gRPC
     * error from {@code then} fails the call.
     */
    public void resolve(RequestContext write, StreamObserver<?> call, IntConsumer then) {
        resolve(ofWrite(write), write.getKeyspace(), call, then);
    }

    /**
     * Looks up a keyspace's id by name, and passes it to {@code then}. If this node does not know
     * the name, it first catches up with a linearizable read.
     */
    public void resolve(String name, StreamObserver<?> call, IntConsumer then) {
        resolve(find(name), name, call, then);
    }

    private void resolve(
            Optional<Integer> known, String name, StreamObserver<?> call, IntConsumer then) {
        if (known.isPresent()) {
            then.accept(known.get());
            return;
        }
        Context context = Context.current(); // has the call's deadline
        confirm(
                name,
                failureCallback(call),
                id -> Responses.checked(call, context.wrap(() -> then.accept(id))));
    }

    /**
     * Runs a task once this node has applied every entry committed so far in this resolver's group.
     *
     * @param then runs in the call's gRPC context, which holds the caller's permissions. It may
     *     throw a gRPC error, which fails the call
     */
    public void catchUp(StreamObserver<?> call, Runnable then) {
        Runnable inCall = Context.current().wrap(then);
        confirm(
                Keyspaces.DEFAULT_NAME,
                failureCallback(call),
                _ -> Responses.checked(call, inCall));
    }

    /** The callback that ends a call with the reason why its read failed. */
    public FailureCallback failureCallback(StreamObserver<?> call) {
        return FailureCallback.of(call, failures);
    }

    /**
     * Reads from the named keyspace. The name lookup and the reader {@code then} both see the same
     * state of the replica.
     */
    public void read(
            Function<ReadCallback, ReplicaInput.Request> request,
            String name,
            FailureCallback caller,
            KeyspaceReader then) {
        readNamed(request, name, _ -> Optional.empty(), caller, then);
    }

    /**
     * Reads keys in a named keyspace, if {@code guard} finds that the caller has permission. A
     * linearizable read waits while a cross-group transaction locks the keys.
     */
    public void read(
            ReadLevel level,
            String name,
            ReadGuard guard,
            FailureCallback caller,
            KeyspaceReader then) {
        KeyspaceReader ifAdmitted =
                (state, position, keyspace) -> {
                    if (guard.admits(state, keyspace, caller))
                        then.serve(state, position, keyspace);
                };
        readNamed(level::read, name, guard::keys, caller, ifAdmitted);
    }

    /**
     * Reads from the named keyspace. If this node does not know the name, the node catches up with
     * a linearizable read, and then retries the original read once.
     */
    private void readNamed(
            Function<ReadCallback, ReplicaInput.Request> request,
            String name,
            IntFunction<Optional<KeySpan>> keys,
            FailureCallback caller,
            KeyspaceReader reader) {
        var callback =
                new ReadCallback() {
                    private boolean isConfirmed;

                    @Override
                    public void serve(KeyValueMachine state, ReplicaPosition position) {
                        Optional<Integer> keyspace = find(name);
                        if (keyspace.isPresent()) reader.serve(state, position, keyspace.get());
                        else if (isConfirmed) caller.refused(notHere(name));
                        else confirm(name, caller, _ -> retry());
                    }

                    @Override
                    public Optional<KeySpan> keys() {
                        return find(name).flatMap(keys::apply);
                    }

                    private void retry() {
                        isConfirmed = true;
                        mailbox.accept(request.apply(this));
                    }

                    // If the keyspace is stored in another consensus group, redirect the client
                    // there instead of reporting the failure. The read may have failed only because
                    // it ran in the wrong group, which may lack the requested revision.
                    @Override
                    public void failed(Failure why) {
                        if (route(name).isPresent()) confirm(name, caller, _ -> caller.failed(why));
                        else caller.failed(why);
                    }
                };
        mailbox.accept(request.apply(callback));
    }

    /**
     * Serves a read from the keyspace with this id. Refuses the read if that keyspace was deleted.
     */
    void readIn(
            ReadLevel level,
            int keyspace,
            Optional<KeySpan> keys,
            FailureCallback caller,
            KeyspaceReader then) {
        BiConsumer<KeyValueMachine, ReplicaPosition> ifLive =
                (state, position) -> {
                    if (state.keyspaces().isLive(keyspace)) then.serve(state, position, keyspace);
                    else caller.refused(KeyspaceErrors.deleted());
                };
        mailbox.accept(level.read(ReadCallback.of(keys, ifLive, caller::failed)));
    }

    /**
     * Looks up a keyspace's id with a linearizable read, and passes the id to {@code then}.
     *
     * <p>If the read fails, redirects the client to the keyspace's last known consensus group, if
     * there is one. This keeps keyspaces in other groups reachable while the metadata group (group
     * 1), which lists all keyspaces, is down.
     */
    public void confirm(String name, FailureCallback caller, IntConsumer then) {
        Runnable refuse = () -> caller.refused(notHere(name));
        Consumer<Failure> redirectOrFail =
                why -> {
                    Optional<KeyspaceLocation> known = directory.get().named(name);
                    if (known.isPresent()) caller.refused(KeyspaceErrors.lastKnownIn(known.get()));
                    else caller.failed(why);
                };
        var lookup =
                ReadCallback.of(
                        (_, _) -> find(name).ifPresentOrElse(then::accept, refuse), redirectOrFail);
        mailbox.accept(ReadLevel.LINEARIZABLE.read(lookup));
    }
}
