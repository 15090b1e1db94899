package io.quorate.testkit.process;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/** The server and {@code kvctl} in this JVM. The artifact {@code quorate-embedded} provides it. */
public interface EmbeddedRuntime {

    /** Empty if that artifact is not on the class path. */
    static Optional<EmbeddedRuntime> find() {
        ClassLoader loader = EmbeddedRuntime.class.getClassLoader();
        return ServiceLoader.load(EmbeddedRuntime.class, loader).findFirst();
    }

    /**
     * A node that does not run yet. It logs through SLF4J, so the file gets only why it has ended.
     *
     * @see NodeRunner#NodeRunner
     */
    NodeRunner node(String id, String httpAddress, Path log);

    /**
     * Runs a command of {@code kvctl}.
     *
     * @throws IllegalStateException if it fails, with its output
     */
    void kvctl(List<String> arguments);
}
