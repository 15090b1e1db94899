package io.quorate.cli.standby;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Standby;
import io.quorate.fake.FakeCluster;
import io.quorate.v1.ErrorReason;

import org.junit.jupiter.api.Test;

final class PromotionsTest {

    @Test
    void aMemberThatCannotConfirmTheTokenIsNotWaitedFor() {
        try (var cluster = new FakeCluster(1);
                var client = KvClient.builder().endpoints(cluster.addresses()).build()) {
            var member = new Standby.Member("n1", cluster.member(1).address(), Standby.State.UP);
            Runnable status = () -> client.standby().status(member);
            assertTrue(Promotions.acceptsToken(() -> {}));

            cluster.users.areOn = true;
            cluster.users.refusesWith = ErrorReason.NOT_CONFIRMED;
            assertFalse(Promotions.acceptsToken(status));

            cluster.users.refusesWith = ErrorReason.SHUTTING_DOWN;
            assertThrows(KvException.class, () -> Promotions.acceptsToken(status));
        }
    }
}
