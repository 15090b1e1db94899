package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.client.core.Reason;
import io.quorate.fake.Behaviour;
import io.quorate.v1.ErrorReason;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** What takes capacity in a pipeline, and for how long. */
@Timeout(60)
final class PipelineCapacityTest extends ClientCases {

    /** On the event loop a full pipeline refuses at once, where another thread waits. */
    @Test
    void aFailedOperationFreesItsCapacity() {
        KvClient client = client();
        Bytes large = Bytes.copyOf(new byte[Limits.VALUE_BYTES_MAX]);
        var pipeline = client.pipeline();
        for (int i = 0; i < 20; i++) {
            cluster.member(1).script(Behaviour.refuse(ErrorReason.INVALID));
            var asked = new CompletableFuture<CompletableFuture<PutResult>>();
            client.execute(() -> asked.complete(pipeline.put(KEY, large)));
            var failed = assertThrows(CompletionException.class, () -> asked.join().join());
            assertEquals(Reason.INVALID, ((KvException) failed.getCause()).reason());
        }
        pipeline.close();
    }
}
