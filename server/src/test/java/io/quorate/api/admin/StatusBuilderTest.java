package io.quorate.api.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorate.v1.StatusResponse;

import org.junit.jupiter.api.Test;

final class StatusBuilderTest {

    @Test
    void aUserWhoMayNotObserveLearnsOnlyThatThereIsAProblem() {
        var sound = StatusResponse.newBuilder().setLeader("n1").build();
        var behind = sound.toBuilder().addProblems("is behind in keyspace payroll").build();

        assertEquals(sound, StatusBuilder.withoutDetails(sound));
        assertEquals(1, StatusBuilder.withoutDetails(behind).getProblemsCount());
        assertFalse(StatusBuilder.withoutDetails(behind).toString().contains("payroll"));
    }
}
