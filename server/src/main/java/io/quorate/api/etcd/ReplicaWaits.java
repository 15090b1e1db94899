package io.quorate.api.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.call.EtcdError;
import io.quorate.core.command.Keyspaces;
import io.quorate.etcd.Etcd;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.v1.AlterKeyspaceRequest;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.HistoryGrpc;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.SkipRevisionsRequest;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Makes an etcd call wait until the local replica has caught up with its leader, has applied a
 * given write, or has reached revision 1. Runs on the event loop.
 */
record ReplicaWaits(EtcdCall call) {

    /** Completes when this node has applied every write that was acknowledged before this call. */
    CompletableFuture<Void> caughtUp() {
        return await(this::catchUp, EtcdError.NO_LEADER);
    }

    private CompletableFuture<Boolean> catchUp() {
        var isCurrent = new CompletableFuture<Boolean>();
        node().group().sync.catchUp(isCurrent::complete);
        return isCurrent;
    }

    /**
     * Waits until this member has applied a write, and returns the header for the write's response.
     * etcd also responds only after applying the write, so etcd clients expect to see their write
     * in their next read or watch at the same member.
     */
    CompletableFuture<Etcd.ResponseHeader> applied(ResponseHeader ofWrite) {
        long revision = ofWrite.getRevision();
        if (node().revision() >= revision) return completedFuture(node().header(revision));
        return await(() -> hasApplied(revision), EtcdError.TIMED_OUT)
                .thenApply(_ -> node().header(revision));
    }

    /**
     * Waits until this node has applied the committed write that has the given revision. Completes
     * with false if the wait fails, for example during an election or when this node lags. The
     * write stays committed in either case.
     */
    private CompletableFuture<Boolean> hasApplied(long revision) {
        // Do not wait if the local replica has stopped serving. The client will still see its
        // write, because this node then forwards the client's next calls to another member. Only a
        // serializable read might miss the write, and such a read is allowed to be stale.
        if (node().revision() >= revision || !node().group().serves()) return completedFuture(true);
        var isApplied = new CompletableFuture<Boolean>();
        var callback =
                ReadCallback.of(
                        (_, _) -> node().loop().execute(() -> isApplied.complete(true)),
                        _ -> isApplied.complete(false));
        node().group().mailbox.post(new ReplicaInput.ReadAtLeast(revision, callback));
        return isApplied;
    }

    /** Whether this member is ready to serve a call that reads or writes keys, with no wait. */
    boolean isAdmittedNow() {
        return node().availability().isServing() && node().revision() > 0;
    }

    /**
     * Completes when this member is ready to serve a call that reads or writes keys. A member that
     * has just started first gives its replica time to catch up with the leader.
     */
    CompletableFuture<Void> isAdmitted() {
        if (isAdmittedNow()) return completedFuture(null);
        return node().availability().admit().thenCompose(_ -> hasRevision());
    }

    /**
     * Completes when this member is ready to serve a read that needs no leader. Other calls wait
     * with {@link #isAdmitted}.
     */
    CompletableFuture<Void> isAdmittedLocally() {
        if (isAdmittedNow()) return completedFuture(null);
        return node().availability().admitLocal().thenCompose(_ -> hasRevision());
    }

    /**
     * Tries to raise an empty store from revision 0 to revision 1, because etcd clients treat
     * revision 0 as "no revision". Completes at once if the revision is already positive.
     *
     * <p>In the consensus group of the default keyspace, a no-op write raises the revision. In any
     * other group the SkipRevisions RPC does so, but only if the user has write permission. Without
     * that permission, the revision stays 0 and the future still completes normally.
     */
    private CompletableFuture<Void> hasRevision() {
        if (node().revision() > 0) return completedFuture(null);
        return caughtUp().thenCompose(_ -> createFirstRevision());
    }

    private CompletableFuture<Void> createFirstRevision() {
        if (node().revision() > 0) return completedFuture(null);
        if (!node().group().id.isFirst()) {
            var skip = SkipRevisionsRequest.newBuilder().setRevision(1).build();
            var skipped =
                    call.ask(HistoryGrpc.getSkipRevisionsMethod(), skip)
                            .thenCompose(done -> applied(done.getHeader()));
            return EtcdErrors.recover(skipped, ErrorReason.PERMISSION_DENIED, call::header)
                    .thenAccept(_ -> {});
        }
        // Create revision 1 with a no-op write. The write sets the default keyspace's key limit to
        // 0 (unlimited), which is the value that the limit already has.
        var noChange =
                AlterKeyspaceRequest.newBuilder().setName(Keyspaces.DEFAULT_NAME).setKeysMax(0);
        return call.ask(KeyspacesGrpc.getAlterMethod(), noChange.build())
                .thenCompose(altered -> applied(altered.getHeader()))
                .thenAccept(_ -> {});
    }

    /**
     * Retries {@code wait} until its future completes with true.
     *
     * @param tooLate the error to fail with if no further retry is allowed, for example because the
     *     etcd call has ended or run out of time
     */
    private CompletableFuture<Void> await(
            Supplier<CompletableFuture<Boolean>> wait, EtcdError tooLate) {
        long startNanos = System.nanoTime();
        Supplier<CompletableFuture<Void>> attempt =
                () ->
                        wait.get()
                                .thenAccept(hasSucceeded -> {
                                    if (!hasSucceeded) throw tooLate.exception();
                                });
        return new RetryLoop<>(
                        node().loop(),
                        attempt,
                        _ -> call.mayRetry(startNanos) && node().group().serves())
                .start();
    }

    private EtcdNode node() {
        return call.node();
    }
}
