package io.quorate.deploy.harness;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.Map;

/**
 * Runs the {@code kvctl} of release 0.3.0 or later in the test's process, through a class loader of
 * its own. That saves the start of a JVM for each command. Thread-safe.
 */
public final class ReleasedKvctl {

    private final ClassLoader release;

    public ReleasedKvctl(String commit) throws IOException {
        URL jar = ReleasedDistribution.home(commit).resolve("lib/kvctl.jar").toUri().toURL();
        release = new URLClassLoader(new URL[] {jar}, ClassLoader.getPlatformClassLoader());
    }

    /** Runs it with these endpoints and this default keyspace, and without standard input. */
    public ProgramResult run(String endpoints, String keyspace, String... arguments) {
        var out = new ByteArrayOutputStream();
        var err = new StringWriter();
        var environment =
                InProcessKvctl.withDefaults(
                        Map.of("KVCTL_ENDPOINTS", endpoints, "KVCTL_KEYSPACE", keyspace));
        Object[] ofStreams = {
            InputStream.nullInputStream(),
            out,
            new PrintWriter(err),
            false,
            false,
            false,
            environment
        };
        long startNanos = System.nanoTime();
        // Libraries find their service providers through the thread's class loader.
        ClassLoader own = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(release);
        try {
            Class<?> streams = release.loadClass("io.quorate.cli.output.Streams");
            Object code =
                    release.loadClass("io.quorate.cli.Kvctl")
                            .getMethod("run", String[].class, streams)
                            .invoke(
                                    null,
                                    arguments,
                                    streams.getConstructors()[0].newInstance(ofStreams));
            var took = Duration.ofNanos(System.nanoTime() - startNanos);
            return new ProgramResult((int) code, out.toByteArray(), err.toString(), took);
        } catch (ReflectiveOperationException crashed) {
            throw new IllegalStateException("kvctl " + String.join(" ", arguments), crashed);
        } finally {
            Thread.currentThread().setContextClassLoader(own);
        }
    }
}
