package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.spring.QuoratePropertiesChangedEvent;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.util.ReflectionTestUtils;

import java.util.concurrent.Semaphore;

/** With Actuator, whose classes differ between the generations of Spring Boot, and with jasypt. */
@SpringBootTest(
        properties = {
            "spring.config.name=none",
            "spring.config.import=quorate:config/secret/",
            "quorate.endpoints=${cluster.endpoint}",
            "quorate.tls-directory=${cluster.tls}",
            "quorate.timeout=60s",
            "management.endpoints.web.exposure.include=health",
            "jasypt.encryptor.password=open sesame"
        })
@Timeout(120)
class ShopLibrariesTests {

    @Autowired private ConfigurableApplicationContext context;
    @Autowired private KvClient client;

    @Test
    void actuatorShowsHealthAndMetrics(@Autowired MeterRegistry registry) {
        Object endpoint = context.getBean("healthEndpoint");
        Object path = new String[] {"quorate"};
        Object health = ReflectionTestUtils.invokeMethod(endpoint, "healthForPath", path);
        assertEquals("UP", ReflectionTestUtils.invokeGetterMethod(health, "status").toString());
        assertTrue(registry.get("quorate.client.calls").tag("verb", "kv.get").timer().count() > 0);
    }

    @Test
    @EnabledIfSystemProperty(named = "jasypt", matches = "true")
    void eachNewValueIsDecrypted() throws InterruptedException, ClassNotFoundException {
        Object encryptor = context.getBean(Class.forName("org.jasypt.encryption.StringEncryptor"));
        var changes = new Semaphore(0);
        context.addApplicationListener(
                ApplicationListener.forPayload((Object event) -> {
                    if (event instanceof QuoratePropertiesChangedEvent) changes.release();
                }));
        for (String secret : new String[] {"first", "second"}) {
            String encrypted = ReflectionTestUtils.invokeMethod(encryptor, "encrypt", secret);
            String value = "ENC(" + encrypted + ")";
            client.put(Bytes.utf8("config/secret/db/password"), Bytes.utf8(value));
            changes.acquire();
            var environment = context.getEnvironment();
            assertEquals(secret, environment.getProperty("db.password"));
            assertEquals(secret, Binder.get(environment).bind("db.password", String.class).get());
        }
    }
}
