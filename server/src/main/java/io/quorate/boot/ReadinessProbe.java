package io.quorate.boot;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.quorate.adapter.http.HealthProbe;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.api.ReplicaPosition;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * The readiness probe, {@code /readyz}. Clients should use this node if it serves a linearizable
 * read in group 1, its disk does not hang, and it has caught up after its start.
 */
final class ReadinessProbe implements HealthProbe {

    private final ReplicaMailbox mailbox;
    private final Executor loop;
    private final NodeHealth health;

    ReadinessProbe(ReplicaMailbox mailbox, Executor loop, NodeHealth health) {
        this.mailbox = mailbox;
        this.loop = loop;
        this.health = health;
    }

    /** Also says yes without a majority, if the node can serve some other keyspace. */
    CompletionStage<Result> checkAnyKeyspace() {
        return CompletableFuture.supplyAsync(health::servesOtherKeyspace, loop)
                .thenCompose(serves -> serves ? completedStage(new Result.Yes()) : check());
    }

    @Override
    public CompletionStage<Result> check() {
        // A read would wait for a disk that hangs.
        if (health.isDiskStalled()) return completedStage(new Result.No(NodeHealth.DISK_HANGS));
        var result = new CompletableFuture<Result>();
        mailbox.post(
                new ReplicaInput.Read(
                        ReplicaInput.ReadLevel.LINEARIZABLE,
                        new ReadCallback() {
                            @Override
                            public void serve(KeyValueMachine state, ReplicaPosition position) {
                                health.confirmFirstGroup();
                                result.complete(
                                        health.whyNotReady()
                                                .<Result>map(Result.No::new)
                                                .orElseGet(Result.Yes::new));
                            }

                            @Override
                            public void failed(Failure failure) {
                                result.complete(new Result.No(describe(failure)));
                            }
                        }));
        return result;
    }

    private static String describe(Failure failure) {
        return switch (failure) {
            case Failure.NotLeader notLeader ->
                    notLeader
                            .leader()
                            .map(leader -> leader + " leads")
                            .orElse("no leader is known");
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
            case Failure.NoSpace _ -> "the disk is full";
            case Failure.StateCorrupt _ -> "this node's data is wrong and is being replaced";
            case Failure.StatesDiverged _ ->
                    "the members have different data, and no majority agrees";
            case Failure.DiskLost(var by) ->
                    "this node has lost its data directory: "
                            + by
                            + " knows it by another one. Replace this member, as docs/operating.md"
                            + " says under 'Recover from lost disks'";
            case Failure.ShuttingDown _ -> "the node is stopping";
            case Failure.ChangeFailure _ -> "a change of the members or of the leader is under way";
            case Failure.OutcomeUnknown unknown -> unknown.why();
        };
    }
}
