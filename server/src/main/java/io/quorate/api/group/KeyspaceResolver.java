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
        /** Called when the state is as current as requested, and the keyspace exists in it. */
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

    /** The id of the keyspace with this name, if its keys are in this group's applied state. */
    public Optional<Integer> find(String name) {
        boolean isDefault = name.isEmpty() || name.equals(Keyspaces.DEFAULT_NAME);
        if (!isDefault) return applied.apply(name).map(Keyspace::id);
        return failures.group().isFirst() ? Optional.of(Keyspaces.DEFAULT) : Optional.empty();
    }

    /**
     * The revision at which the named keyspace was created; 0 outside the metadata group (group 1).
     * Only in that group do many keyspaces share one revision counter. There, an earlier revision
     * could belong to a deleted keyspace of the same name.
     */
    public long createdRevision(String name) {
        if (!failures.group().isFirst()) return 0;
        return applied.apply(name).map(Keyspace::createdRevision).orElse(0L);
    }

    /**
     * Whether a revision could belong to a deleted keyspace whose name has since been reused. Two
     * conditions must hold: the revision is older than the current keyspace, and it does not exceed
     * the name's revision mark.
     *
     * <p>The mark is an upper bound on the revisions of deleted keyspaces with that name. Deletions
     * before cluster version 10 left no mark.
     */
    public boolean mayBeOfDeleted(KeyValueMachine state, String name, long revision) {
        return revision < createdRevision(name) && revision <= state.revisionMarks().of(name);
    }

    /**
     * The id of the keyspace that holds the lock named in a write's fencing token. If that keyspace
     * is known not to exist, returns an unused id, so that the state machine rejects the token as
     * stale. Throws a gRPC error if the keyspace is, or could be, in a different consensus group
     * from the write.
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
     * @param then runs at once if this node knows the keyspace, and otherwise after the node has
     *     caught up. A gRPC error that it throws propagates out of this method in the first case,
     *     and fails the call in the second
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
     * Reads in a keyspace that is given by name. If this node does not know the name, the name is
     * looked up with a linearizable read, and the original read is retried once.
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

    /** Reads in the keyspace with this id. Refuses the read if that keyspace was deleted. */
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
