package io.quorate.boot;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.quorate.adapter.http.Probe;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.Arrival;
import io.quorate.replica.Arrivals;
import io.quorate.replica.Failure;
import io.quorate.replica.ReadAnswer;
import io.quorate.replica.Standing;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * The readiness probe, {@code /readyz}. Clients should use this node if it serves a linearizable read in group 1, its disk
 * does not hang, and it has caught up after its start.
 */
final class Readiness implements Probe {

    private final Arrivals arrivals;
    private final Executor loop;
    private final NodeHealth health;

    Readiness(Arrivals arrivals, Executor loop, NodeHealth health) {
        this.arrivals = arrivals;
        this.loop = loop;
        this.health = health;
    }

    /** Also says yes without a majority, if the node can serve some other keyspace. */
    CompletionStage<Answer> askForAnyKeyspace() {
        return CompletableFuture.supplyAsync(health::servesOtherKeyspace, loop)
                .thenCompose(serves -> serves ? completedStage(new Answer.Yes()) : ask());
    }

    @Override
    public CompletionStage<Answer> ask() {
        // A read would wait for a disk that hangs.
        if (health.isDiskStalled()) return completedStage(new Answer.No(NodeHealth.DISK_HANGS));
        var answer = new CompletableFuture<Answer>();
        arrivals.post(
                new Arrival.Read(
                        Arrival.Level.LINEARIZABLE,
                        new ReadAnswer() {
                            @Override
                            public void serve(KeyValueMachine state, Standing standing) {
                                health.confirmFirstGroup();
                                answer.complete(
                                        health.whyNotReady()
                                                .<Answer>map(Answer.No::new)
                                                .orElseGet(Answer.Yes::new));
                            }

                            @Override
                            public void failed(Failure failure) {
                                answer.complete(new Answer.No(sentence(failure)));
                            }
                        }));
        return answer;
    }

    private static String sentence(Failure failure) {
        return switch (failure) {
            case Failure.NotLeader notLeader ->
                    notLeader
                            .leader()
                            .map(leader -> leader + " leads")
                            .orElse("no leader is known");
            case Failure.Overloaded overloaded -> "overloaded: " + overloaded.queue();
            case Failure.OutOfTurn _ -> "an earlier operation was not done";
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
            case Failure.StateUnsound _ -> "this node's data is wrong and is being replaced";
            case Failure.StatesDivided _ ->
                    "the members have different data, and no majority agrees";
            case Failure.DiskLost(var by) ->
                    "this node has lost its data directory: "
                            + by
                            + " knows it by another one. Replace this member, as docs/operating.md"
                            + " says under 'Recover from lost disks'";
            case Failure.ShuttingDown _ -> "the node is stopping";
            case Failure.OfChange _ -> "a change of the members or of the leader is under way";
            case Failure.OutcomeUnknown unknown -> unknown.why();
        };
    }
}
