package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.Watch;
import io.quorate.client.WatchQuery;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.core.env.Environment;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;

@SpringBootTest(
        properties = {
            "spring.config.name=none",
            "spring.config.import=optional:quorate:config/shop/",
            "quorate.timeout=30s"
        })
class ShopContainerTests {

    @ServiceConnection
    static final GenericContainer<?> QUORATE =
            new GenericContainer<>(System.getProperty("image"))
                    .withEnv("KVD_ID", "n1")
                    .withEnv("KVD_INITIAL_CLUSTER", "n1=127.0.0.1:7201")
                    .withExposedPorts(7101)
                    .waitingFor(Wait.forHealthcheck());

    @Test
    @Timeout(60)
    void theClientAndThePrefixUseTheContainer(
            @Autowired KvClient client, @Autowired Environment environment) {
        try (Watch seen = client.watch(WatchQuery.key(Bytes.utf8("seen")))) {
            client.put(Bytes.utf8("config/shop/shop/colour"), Bytes.utf8("red"));
            boolean isReported = false;
            while (!isReported) isReported = !seen.next().isMark();
        }
        assertEquals("red", environment.getProperty("shop.colour"));
    }
}
