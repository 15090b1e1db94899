package io.quorate.boot;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.quorate.adapter.http.HealthProbe.Result;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaInput.ReadLevel;
import io.quorate.replica.api.ReplicaMailbox;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** The liveness and readiness probes. Each tests the node with a read in consensus group 1. */
record HealthProbes(ReplicaMailbox mailbox, Executor loop, NodeHealth health) {

    /**
     * {@code /livez}. The process counts as alive if the event loop responds to a read, even with
     * an error. A node refuses reads while it is overloaded, stopping or replacing its state, but
     * it recovers by itself. A restart would only undo its progress.
     */
    static CompletionStage<Result> liveness(ReplicaMailbox mailbox) {
        return read(mailbox, ReadLevel.EVENTUAL, Result.Yes::new, _ -> new Result.Yes());
    }

    /**
     * The probe {@code /readyz}. It passes if this node serves a linearizable read in group 1, has
     * no hanging disk, and has caught up since it started.
     */
    CompletionStage<Result> readiness() {
        // Fail at once, because a read would block on the stalled disk.
        if (health.isDiskStalled()) return completedStage(new Result.No(NodeHealth.DISK_HANGS));
        return read(
                mailbox,
                ReadLevel.LINEARIZABLE,
                this::afterRead,
                failure -> new Result.No(describe(failure)));
    }

    /**
     * The probe {@code /readyz/any}. Unlike normal readiness, it also passes when group 1 has no
     * quorum, if this node can serve a keyspace outside group 1.
     */
    CompletionStage<Result> readinessForAnyKeyspace() {
        return CompletableFuture.supplyAsync(health::servesOtherKeyspace, loop)
                .thenCompose(serves -> serves ? completedStage(new Result.Yes()) : readiness());
    }

    private Result afterRead() {
        health.confirmFirstGroup();
        return health.whyNotReady().<Result>map(Result.No::new).orElseGet(Result.Yes::new);
    }

    /** Posts a read, and maps its outcome to a probe result. {@code ifServed} runs on the loop. */
    private static CompletionStage<Result> read(
            ReplicaMailbox mailbox,
            ReadLevel level,
            Supplier<Result> ifServed,
            Function<Failure, Result> ifFailed) {
        var result = new CompletableFuture<Result>();
        var callback =
                ReadCallback.of(
                        (_, _) -> result.complete(ifServed.get()),
                        failure -> result.complete(ifFailed.apply(failure)));
        mailbox.post(new ReplicaInput.Read(level, callback));
        return result;
    }

    private static String describe(Failure failure) {
        return switch (failure) {
            case Failure.NotLeader(var leader) ->
                    leader.map(id -> id + " leads").orElse("no leader is known");
            case Failure.Overloaded overloaded -> "overloaded: " + overloaded.queue();
            case Failure.OutOfOrder _ -> "an earlier operation was not done";
            case Failure.NoState _ -> "this node has no data yet";
            case Failure.NotConfirmed _ -> "no majority confirms that reads are current";
            case Failure.FutureRevision future -> "no revision " + future.revision();
            case Failure.Compacted compacted ->
                    "history before revision " + compacted.compacted() + " was compacted away";
            case Failure.Behind behind -> "this node is behind, at " + behind.here();
            case Failure.OtherEpoch other -> "another epoch, at " + other.here();
            case Failure.FutureFloor future -> "the cluster has not reached " + future.floor();
            case Failure.DiskStalled _ -> NodeHealth.DISK_HANGS;
            case Failure.KeyspaceLoading _ -> "the keyspace is loading";
            case Failure.ReservedLease _ -> "a lease's id is reserved";
            case Failure.KeyLocked _ -> "a key is locked";
            case Failure.VersionTooOld _ -> "the cluster's version is too old";
            case Failure.NoSpace _ -> "the disk is full";
            case Failure.StateCorrupt _ -> "this node's data is wrong and is being replaced";
            case Failure.StatesDiverged _ ->
                    "the members have different data, and no majority agrees";
            case Failure.Fenced(String why) -> "this node " + why;
            case Failure.DiskLost(var by) ->
                    "this node has lost its data directory: "
                            + by
                            + " knows it by another one. Replace this member: 'kvctl doctor' says"
                            + " how";
            case Failure.ShuttingDown _ -> "the node is stopping";
            case Failure.ChangeFailure _ -> "a change of the members or of the leader is under way";
            case Failure.OutcomeUnknown unknown -> unknown.why();
        };
    }
}
