package io.quorate.api;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthGrpc;

import org.junit.jupiter.api.Test;

import java.util.Optional;

/** A member that has lost its disk must not answer from its empty state. */
class LostDiskRefusalTest {

    private final StatusRuntimeException lost = Status.UNAVAILABLE.asRuntimeException();
    private final HeaderChecks checks =
            new HeaderChecks(1, () -> Optional.of(lost), _ -> false, () -> 0);

    @Test
    void everyMethodOfTheApiIsRefused() {
        for (ServiceDescriptor service : MethodSpecs.SERVICES) {
            for (MethodDescriptor<?, ?> method : service.getMethods()) {
                assertSame(
                        lost,
                        assertThrows(StatusRuntimeException.class, () -> check(method)),
                        method.getFullMethodName());
            }
        }
    }

    @Test
    void theHealthCheckStillAnswers() {
        assertDoesNotThrow(() -> check(HealthGrpc.getCheckMethod()));
    }

    private void check(MethodDescriptor<?, ?> method) {
        checks.check(MethodSpecs.of(method), new Metadata());
    }
}
