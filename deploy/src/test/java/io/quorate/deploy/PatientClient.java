package io.quorate.deploy;

import io.quorate.client.Consistency;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.RequestOptions;
import io.quorate.client.core.Reason;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Clients that outwait elections. Their reads see all that was acknowledged, if not told else. */
public final class PatientClient {

    /** Far more than elections take, also where a machine has much else to do. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);

    private static final Duration POLL = Duration.ofMillis(25);

    /** What makes {@code kvctl} as patient. */
    static final Map<String, String> KVCTL_VARIABLES =
            Map.of("KVCTL_TIMEOUT", CALL_TIMEOUT.toSeconds() + "s");

    private PatientClient() {}

    /** A client of these endpoints, with commas between. It names no level, as a ring demands. */
    public static KvClient of(String endpoints) {
        return of(endpoints, RequestOptions.defaults());
    }

    /** The same with reads of a level. */
    public static KvClient of(String endpoints, Consistency level) {
        return of(endpoints, RequestOptions.defaults().withConsistency(level));
    }

    /**
     * The answer of one member that runs. A client that has known it as down reports the old
     * failure until it has connected again, and never repeats such a question by itself.
     */
    static <T> T reached(Supplier<CompletableFuture<T>> question) {
        long end = System.nanoTime() + CALL_TIMEOUT.toNanos();
        while (true) {
            try {
                return question.get().join();
            } catch (CompletionException failed) {
                boolean isUnreachable =
                        failed.getCause() instanceof KvException why
                                && why.reason() == Reason.UNREACHABLE;
                if (!isUnreachable || System.nanoTime() - end > 0) throw failed;
                LockSupport.parkNanos(POLL.toNanos());
            }
        }
    }

    private static KvClient of(String endpoints, RequestOptions options) {
        return KvClient.builder()
                .endpoints(List.of(endpoints.split(",", -1)))
                .options(options.withTimeout(CALL_TIMEOUT))
                .build();
    }
}
