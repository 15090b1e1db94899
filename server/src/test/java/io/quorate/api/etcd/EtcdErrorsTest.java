package io.quorate.api.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.call.GrpcErrors;
import io.quorate.call.KeyspaceErrors;
import io.quorate.v1.ErrorReason;

import org.junit.jupiter.api.Test;

final class EtcdErrorsTest {

    @Test
    void onlyARevisionOfADeletedKeyspaceCountsAsCompacted() {
        assertEquals(ErrorReason.COMPACTED, reasonOf(KeyspaceErrors.createdLater(7, 3)));
        assertEquals(ErrorReason.KEYSPACE_NOT_FOUND, reasonOf(KeyspaceErrors.deleted()));
    }

    private static ErrorReason reasonOf(Throwable failure) {
        return EtcdErrors.reasonOf(GrpcErrors.detailOf(failure));
    }
}
