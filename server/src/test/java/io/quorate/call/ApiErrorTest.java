package io.quorate.call;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.dynamo.api.RingReply;
import io.quorate.v1.ErrorReason;

import org.junit.jupiter.api.Test;

import java.util.EnumSet;
import java.util.Optional;

final class ApiErrorTest {

    private static final EnumSet<ErrorReason> NO_REASON =
            EnumSet.of(ErrorReason.ERROR_REASON_UNSPECIFIED, ErrorReason.UNRECOGNIZED);

    @Test
    void everyReasonHasARowAndEveryRowAReason() {
        EnumSet<ErrorReason> reasons = EnumSet.complementOf(NO_REASON);
        for (ErrorReason reason : reasons)
            assertEquals(reason, ApiError.of(reason).orElseThrow().detail().getReason());
        assertEquals(reasons.size(), ApiError.values().length);
    }

    @Test
    void httpClientsAreToldToRepeatWhatEtcdsClientsRepeatForLackOfALeader() {
        for (ApiError error : ApiError.values()) {
            if (error.etcd().equals(Optional.of(EtcdError.NO_LEADER)))
                assertEquals(503, error.httpStatus(), error.name());
        }
    }

    @Test
    void everyRefusalOfARingHasARow() {
        for (RingReply.Reason reason : RingReply.Reason.values())
            assertEquals(reason.name(), ApiError.valueOf(reason.name()).name());
    }

    @Test
    void aMissingOrUnknownReasonHasNoRow() {
        for (ErrorReason reason : NO_REASON) assertEquals(Optional.empty(), ApiError.of(reason));
    }
}
