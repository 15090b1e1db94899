package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.client.core.Reason;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.Optional;

/** Which transactions the client sends, and which it refuses. */
@Timeout(60)
final class TxnTest extends ClientCases {

    @Test
    void aTimeToLiveBelowAMillisecondIsRefusedAsInAPlainPut() {
        KvClient client = client();
        Duration ttl = Duration.ofNanos(999_999);
        Txn txn = Txn.when().then(Txn.put(KEY, VALUE, ttl));

        var plain = assertThrows(NotDoneException.class, () -> client.put(KEY, VALUE, ttl));
        var inTxn = assertThrows(NotDoneException.class, () -> client.txn(txn));

        assertEquals(Reason.INVALID, inTxn.reason());
        assertEquals(plain.getMessage(), inTxn.getMessage());
        assertEquals(Optional.empty(), client.get(KEY).kv());
    }

    @Test
    void otherTimesToLiveAreSentInMillisecondsAndZeroMeansNever() {
        Txn txn =
                Txn.when()
                        .then(
                                Txn.put(KEY, VALUE, Duration.ofSeconds(1)),
                                Txn.put(VALUE, VALUE, Duration.ZERO));

        var sent = TxnWire.txn(txn);

        assertEquals(1_000, sent.getSuccess(0).getPut().getTtlMs());
        assertEquals(0, sent.getSuccess(1).getPut().getTtlMs());
    }
}
