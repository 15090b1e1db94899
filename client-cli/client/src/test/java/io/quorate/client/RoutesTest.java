package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.client.core.Reason;
import io.quorate.client.internal.call.Failures;
import io.quorate.client.internal.call.GroupHandle;
import io.quorate.client.internal.call.PipelineStreams;
import io.quorate.fake.FakeMember;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Calls that wait for the group of their keyspace. GroupClientIT has real groups. */
@Timeout(60)
final class RoutesTest extends ClientCases {

    private Pipeline unreachable(KvClient client) {
        cluster.members().forEach(FakeMember::kill);
        return client.keyspace("orders").pipeline();
    }

    private static Reason reasonOf(CompletableFuture<?> call) {
        Throwable why = assertThrows(CompletionException.class, call::join).getCause();
        return assertInstanceOf(NotDoneException.class, why).reason();
    }

    @Test
    void eachCallThatWaitsForALookupHasItsOwnEnd() {
        KvClient client = client(Duration.ofHours(1), cluster.addresses());
        var patient = unreachable(client).put(KEY, VALUE);
        var hasty = client.withTimeoutNanos(0).keyspace("orders").leases().keepAsync(7);
        assertEquals(Reason.DEADLINE_PASSED, reasonOf(hasty));
        assertFalse(patient.isDone());
        client.close();
        assertEquals(Reason.CANCELLED, reasonOf(patient));
    }

    @Test
    void aCallThatIsCancelledDuringTheLookupIsNeverSent() {
        try (Pipeline pipeline = unreachable(client())) {
            pipeline.put(KEY, VALUE).cancel(false);
            var later = pipeline.get(KEY);
            cluster.members().forEach(FakeMember::start);
            assertEquals(Optional.empty(), later.join().kv());
        }
    }

    @Test
    void anOperationThatALaterOneHasOvertakenIsRefused() {
        GroupHandle group = client().core.routes.first;
        var pipes = new PipelineStreams();
        assertSame(pipes.of(group, 2), pipes.of(group, 3));
        var refused = assertThrows(Failures.NotSentException.class, () -> pipes.of(group, 1));
        assertInstanceOf(NotDoneException.class, KvException.of(refused.failure));
    }
}
