package io.quorate.spring;

import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.PropertySources;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The imported prefixes among an application's property sources, which other libraries wrap, group
 * and replace at any time. Thread-safe.
 */
final class ImportedSources {

    /** Up to its release 3.0.5, jasypt keeps each value until this interface's {@code refresh}. */
    private static final String JASYPT =
            "com.ulisesbocchio.jasyptspringboot.EncryptablePropertySource";

    private final PropertySources sources;

    /** The last map that was seen of each prefix. A later wrapper may hide it, and still use it. */
    private final Map<PrefixImport, PrefixProperties> seen = new ConcurrentHashMap<>();

    ImportedSources(PropertySources sources, List<PrefixProperties> seenBefore) {
        this.sources = sources;
        seenBefore.forEach(each -> seen.put(each.imported, each));
    }

    /**
     * Looks anew each time, because Spring Cloud's legacy refresh imports a prefix into a new map.
     */
    List<PrefixProperties> all() {
        Map<PrefixImport, PrefixProperties> found = new LinkedHashMap<>();
        leaves().flatMap(source -> unwrap(source).stream())
                .forEach(each -> found.putIfAbsent(each.imported, each));
        seen.putAll(found);
        return List.copyOf(seen.values());
    }

    PrefixProperties of(PrefixImport imported) {
        return all().stream()
                .filter(each -> each.imported.equals(imported))
                .findAny()
                .orElseThrow();
    }

    /** The names of the property sources of imports that were hidden before anybody saw them. */
    List<String> hidden() {
        List<String> known = all().stream().map(each -> each.imported.toString()).toList();
        return leaves().map(PropertySource::getName)
                .filter(name -> PrefixImport.isName(name) && !known.contains(name))
                .toList();
    }

    /** Gives a prefix new properties, and returns those changed names that no source shows. */
    synchronized Set<String> update(PrefixProperties prefix, Map<String, Object> properties) {
        Map<String, List<Object>> before = new LinkedHashMap<>();
        prefix.namesThatDifferFrom(properties).forEach(name -> before.put(name, valuesOf(name)));
        prefix.set(properties);
        leaves().forEach(ImportedSources::clearCache);
        Set<String> unseen = new TreeSet<>(before.keySet());
        unseen.removeIf(name -> !valuesOf(name).equals(before.get(name)));
        return unseen;
    }

    private List<Object> valuesOf(String name) {
        List<Object> values = new ArrayList<>();
        for (PropertySource<?> source : leaves().toList()) {
            try {
                values.add(source.getProperty(name));
            } catch (RuntimeException unreadable) {
                // A value that cannot be decrypted fails its readers, and must not stop its repair.
                values.add(unreadable);
            }
        }
        return values;
    }

    private Stream<PropertySource<?>> leaves() {
        return sources.stream()
                .filter(each ->
                        !ConfigurationPropertySources.isAttachedConfigurationPropertySource(each))
                .flatMap(ImportedSources::leavesOf);
    }

    private static Stream<PropertySource<?>> leavesOf(PropertySource<?> source) {
        return source instanceof CompositePropertySource group
                ? List.copyOf(group.getPropertySources()).stream()
                        .flatMap(ImportedSources::leavesOf)
                : Stream.of(source);
    }

    /** The source of a wrapper is, by custom, what it wraps or the source of that. */
    private static Optional<PrefixProperties> unwrap(PropertySource<?> source) {
        Object inner = source.getSource();
        if (inner instanceof PrefixProperties found) return Optional.of(found);
        return inner instanceof PropertySource<?> wrapped ? unwrap(wrapped) : Optional.empty();
    }

    private static void clearCache(PropertySource<?> source) {
        if (unwrap(source).isEmpty()) return;
        ClassUtils.getAllInterfacesAsSet(source).stream()
                .filter(type -> type.getName().equals(JASYPT))
                .flatMap(type -> Stream.ofNullable(ReflectionUtils.findMethod(type, "refresh")))
                .forEach(refresh -> ReflectionUtils.invokeMethod(refresh, source));
    }
}
