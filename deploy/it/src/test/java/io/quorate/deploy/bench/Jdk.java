package io.quorate.deploy.bench;

import io.quorate.deploy.harness.SystemCommands;

import java.nio.file.Path;

/** A whole JDK 25. The distribution's runtime, on which the benchmarks run, is only a part. */
final class Jdk {
    private static final String FIND =
            """
            for home in "$JAVA_HOME" /usr/lib/jvm/*; do
                if grep -qs '^JAVA_VERSION="25' "$home/release" && [ -x "$home/bin/$1" ]; then
                    echo "$home/bin/$1"
                    break
                fi
            done
            """;

    private Jdk() {}

    static Path tool(String name) {
        String found = SystemCommands.run("sh", "-c", FIND, "sh", name).strip();
        Scenario.check(!found.isEmpty(), "no " + name + " of a JDK 25; set JAVA_HOME");
        return Path.of(found);
    }
}
