package io.quorate.client.internal.call;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.quorate.client.Limits;
import io.quorate.v1.PutRequest;

import org.junit.jupiter.api.Test;

final class FailuresTest {

    @Test
    void theLimitOnRequestsFitsTheLargestKeyAndValue() {
        assertFalse(Failures.isTooLarge(put(Limits.VALUE_BYTES_MAX)));
        assertTrue(Failures.isTooLarge(put(Limits.VALUE_BYTES_MAX + (64 << 10))));
    }

    private static PutRequest put(int valueBytes) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFrom(new byte[Limits.KEY_BYTES_MAX]))
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .build();
    }
}
