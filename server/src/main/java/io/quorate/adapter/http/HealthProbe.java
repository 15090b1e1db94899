package io.quorate.adapter.http;

import java.util.concurrent.CompletionStage;

/**
 * A liveness or readiness check of the node. It must not block, because the thread that serves
 * every HTTP request runs it. A failed or late check counts as no.
 */
public interface HealthProbe {

    /** Runs the check. The result may come on any thread. */
    CompletionStage<Result> check();

    sealed interface Result {

        record Yes() implements Result {}

        /** The check failed; {@code why} is one line for an operator. */
        record No(String why) implements Result {}
    }
}
