package io.quorate.client.internal.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Any;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.quorate.client.core.Input;
import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;
import io.quorate.client.core.Sent;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.OperationOutcome;

import org.junit.jupiter.api.Test;

import java.util.Optional;

class ErrorDecoderTest {

    @Test
    void theDetailsTypeIsTheOneThatServersPack() {
        String packed = Any.pack(ErrorDetail.getDefaultInstance()).getTypeUrl();
        assertTrue(packed.endsWith(ErrorDecoder.DETAIL_TYPE), packed);
    }

    @Test
    void aDetailUnderAnotherCodeIsIgnored() {
        var refusal =
                com.google.rpc.Status.newBuilder()
                        .setCode(Status.Code.UNAVAILABLE.value())
                        .addDetails(Any.pack(ErrorDetail.getDefaultInstance()))
                        .build();
        Metadata trailers = StatusProto.toStatusRuntimeException(refusal).getTrailers();
        Status changed = Status.INTERNAL.withDescription("bad gateway");
        assertEquals(
                new Input.Broken(Sent.MAYBE, "bad gateway"),
                ErrorDecoder.read(changed, trailers, Sent.MAYBE, Optional.empty(), route -> true));
    }

    @Test
    void aReasonOfANewerServerIsOther() {
        var detail =
                ErrorDetail.newBuilder()
                        .setReasonValue(9_999)
                        .setOutcome(OperationOutcome.NOT_DONE)
                        .build();
        Input.Refused refused = ErrorDecoder.refused(detail, "too early", route -> true);
        assertEquals(Reason.OTHER, refused.reason());
        assertEquals(Outcome.NOT_DONE, refused.outcome());
        assertEquals("too early", refused.message());
    }

    /** It may come from a server of which this client knows nothing. */
    @Test
    void anOutcomeThatIsNotNamedIsUnknown() {
        var detail = ErrorDetail.newBuilder().setReason(ErrorReason.OVERLOADED).build();
        assertEquals(Outcome.UNKNOWN, ErrorDecoder.refused(detail, "", route -> true).outcome());
        var newer = detail.toBuilder().setOutcomeValue(9_999).build();
        assertEquals(Outcome.UNKNOWN, ErrorDecoder.refused(newer, "", route -> true).outcome());
    }
}
