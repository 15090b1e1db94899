package io.quorate.testkit.process;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/** Runs the server and {@code kvctl} in this JVM. Implemented in {@code quorate-embedded}. */
public interface EmbeddedRuntime {

    /** Loads the runtime. Empty if {@code quorate-embedded} is not on the class path. */
    static Optional<EmbeddedRuntime> find() {
        ClassLoader loader = EmbeddedRuntime.class.getClassLoader();
        return ServiceLoader.load(EmbeddedRuntime.class, loader).findFirst();
    }

    /**
     * Creates a node without starting it. The node logs through SLF4J, so the file {@code log} gets
     * only the reason why the node exited.
     *
     * @see NodeRunner#NodeRunner
     */
    NodeRunner node(String id, String httpAddress, Path log);

    /** Runs a kvctl command. If it fails, throws {@code IllegalStateException} with its output. */
    void kvctl(List<String> arguments);
}
