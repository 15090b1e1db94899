package io.quorate.spring;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.core.NestedExceptionUtils;

import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** An application with Actuator. It records its events, and fails on the property "poison". */
@EnableAutoConfiguration
final class Shop {

    private final BlockingQueue<Set<String>> changes = new LinkedBlockingQueue<>();

    @EventListener
    void changed(QuoratePropertiesChangedEvent event) {
        changes.add(event.names());
        if (event.names().contains("poison")) throw new IllegalStateException("poisoned");
    }

    static SpringApplicationBuilder builder() {
        return new SpringApplicationBuilder(Shop.class)
                .registerShutdownHook(false)
                .properties(
                        "spring.main.banner-mode=off",
                        "logging.level.root=off",
                        "management.endpoints.web.exposure.include=health");
    }

    static ConfigurableApplicationContext start(String... settings) {
        return builder().run(Stream.of(settings).map(each -> "--" + each).toArray(String[]::new));
    }

    static void assertRefused(String words, String... settings) {
        var thrown = assertThrows(RuntimeException.class, () -> start(settings).close());
        String said = thrown + " " + NestedExceptionUtils.getMostSpecificCause(thrown);
        assertTrue(said.contains(words), said);
    }

    /** The names in the next event. */
    static Set<String> nextChange(ConfigurableApplicationContext shop) throws InterruptedException {
        Set<String> names = shop.getBean(Shop.class).changes.poll(60, TimeUnit.SECONDS);
        assertNotNull(names, "no event came");
        return names;
    }
}
