package io.quorate.deploy.bench;

import io.quorate.cli.bench.Target;
import io.quorate.deploy.harness.Distribution;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The module {@code deploy/bench/rivals}. Its stores need other versions of our libraries, and a
 * whole JDK, so their nodes and their clients have a class path of their own.
 */
final class Rivals {
    private static final Path BUILT = Distribution.project().resolve("deploy/bench/rivals/target");

    private Rivals() {}

    /** The command of a JVM up to its main class. Our classes come after the module's. */
    static List<String> java(Path temporary) {
        Scenario.check(
                Files.isDirectory(BUILT.resolve("lib")),
                "RheaKV and ZooKeeper are not built; run: mvn -q -DskipTests package -Privals");
        return List.of(
                "env",
                "GLIBC_TUNABLES=glibc.malloc.hugetlb=1", // Huge pages, as kvd has them.
                Jdk.tool("java").toString(),
                "-Xmx1g",
                "-XX:+UseParallelGC",
                "-XX:+UseTransparentHugePages",
                "-XX:-UsePerfData",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "--add-opens=java.base/java.lang=ALL-UNNAMED",
                "--add-opens=java.base/java.util=ALL-UNNAMED",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "-Dslf4j.provider=org.slf4j.simple.SimpleServiceProvider",
                "-Dslf4j.internal.verbosity=ERROR",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
                "-Dsofa.middleware.log.disable=true",
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                "%s/classes:%1$s/lib/*:%s".formatted(BUILT, System.getProperty("java.class.path")));
    }

    /** Its main method runs a node, and its method {@code loads} makes a client. */
    static String className(Store store) {
        return "io.quorate.deploy.rivals."
                + (store == Store.RHEAKV ? "RheaKvStore" : "ZooKeeperStore");
    }

    /** Only in a JVM of {@link #java}. */
    static Map<String, Target> loads(Store store, List<String> endpoints, int valueBytes)
            throws ReflectiveOperationException {
        var named =
                (Map<?, ?>)
                        Class.forName(className(store))
                                .getMethod("loads", List.class, int.class)
                                .invoke(null, endpoints, valueBytes);
        Map<String, Target> loads = new HashMap<>();
        named.forEach((name, target) -> loads.put((String) name, (Target) target));
        return loads;
    }
}
