package io.quorate.spring;

import io.quorate.client.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.RangeQuery;
import io.quorate.client.RangeResult;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySources;

import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** The keys of a prefix as one read showed them. Immutable: a newer one takes its place. */
final class PrefixPropertySource extends MapPropertySource {

    /** Each change reads all keys again, so a prefix of data must not pass for one of settings. */
    static final int KEYS_MAX = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(PrefixPropertySource.class);

    final PrefixImport imported;

    PrefixPropertySource(PrefixImport imported, Map<String, Object> properties) {
        super(imported.toString(), Collections.unmodifiableMap(properties));
        this.imported = imported;
    }

    static List<PrefixPropertySource> allOf(PropertySources sources) {
        return sources.stream()
                .filter(PrefixPropertySource.class::isInstance)
                .map(PrefixPropertySource.class::cast)
                .toList();
    }

    /** The same prefix with the keys that it has now. */
    PrefixPropertySource read(KvClient client) {
        RangeResult range =
                client.range(RangeQuery.prefix(Bytes.utf8(imported.prefix)).limitedTo(KEYS_MAX));
        if (range.more()) {
            throw new IllegalStateException(imported + " has more than " + KEYS_MAX + " keys");
        }
        Map<String, Object> properties = new LinkedHashMap<>();
        for (KeyValue kv : range.kvs()) {
            Optional<String> name = kv.key().text().map(this::nameOf);
            Optional<String> value = kv.value().text();
            if (name.isEmpty() || value.isEmpty()) {
                LOG.warn("The key {} is left out: it or its value is not UTF-8", kv.key());
            } else if (name.get().toLowerCase(Locale.ROOT).startsWith("quorate.")) {
                // Otherwise the watch could follow another cluster than the one that was read.
                LOG.warn("The key {} is left out: keys cannot set quorate.*", kv.key());
            } else if (!name.get().isEmpty()) {
                properties.put(name.get(), value.get());
            }
        }
        return new PrefixPropertySource(imported, properties);
    }

    private String nameOf(String key) {
        return key.substring(imported.prefix.length()).replace('/', '.');
    }

    Set<String> namesThatDifferFrom(PrefixPropertySource other) {
        Set<String> names = new HashSet<>(source.keySet());
        names.addAll(other.source.keySet());
        names.removeIf(name -> Objects.equals(getProperty(name), other.getProperty(name)));
        return names;
    }
}
