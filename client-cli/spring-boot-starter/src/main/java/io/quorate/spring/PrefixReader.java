package io.quorate.spring;

import io.quorate.client.KvClient;
import io.quorate.client.KvException;

import org.apache.commons.logging.Log;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;

import java.util.List;

/**
 * Reads the imported prefixes once all files of settings are loaded, and before any bean exists.
 */
final class PrefixReader implements EnvironmentPostProcessor, Ordered {

    private final Log log;

    PrefixReader(DeferredLogFactory logs) {
        log = logs.getLog(PrefixReader.class);
    }

    @Override
    public int getOrder() {
        return ConfigDataEnvironmentPostProcessor.ORDER + 1;
    }

    @Override
    public void postProcessEnvironment(
            ConfigurableEnvironment environment, SpringApplication application) {
        MutablePropertySources sources = environment.getPropertySources();
        List<PrefixPropertySource> prefixes = PrefixPropertySource.allOf(sources);
        if (prefixes.isEmpty()) return;
        QuorateProperties settings =
                Binder.get(environment)
                        .bindOrCreate(QuorateProperties.PREFIX, QuorateProperties.class);
        // A bean may still name the cluster, as in a test with a container.
        if (settings.endpoints().isEmpty()
                && prefixes.stream().allMatch(each -> each.imported.isOptional)) return;
        try (KvClient client = settings.clientBuilder().options(settings.options()).build()) {
            for (PrefixPropertySource prefix : prefixes) {
                try {
                    sources.replace(prefix.getName(), prefix.read(client));
                } catch (KvException why) {
                    String problem = "Cannot read " + prefix.getName() + ": " + why.getMessage();
                    if (!prefix.imported.isOptional) throw new IllegalStateException(problem, why);
                    log.warn(problem + ". It is optional, so the application starts without it.");
                }
            }
        }
    }
}
