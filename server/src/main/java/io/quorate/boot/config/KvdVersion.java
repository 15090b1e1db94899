package io.quorate.boot.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

public final class KvdVersion {

    private static final String POM_PROPERTIES =
            "/META-INF/maven/io.quorate/quorate-server/pom.properties";

    private KvdVersion() {}

    /** The version in the jar, as in {@code 0.3.0}; {@code development} outside of a jar. */
    public static String current() {
        try (InputStream in = KvdVersion.class.getResourceAsStream(POM_PROPERTIES)) {
            if (in == null) return "development";
            var properties = new Properties();
            properties.load(in);
            return properties.getProperty("version", "development");
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
