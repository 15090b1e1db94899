package io.quorate.testkit;

import io.quorate.testkit.process.EmbeddedRuntime;
import io.quorate.testkit.process.NodeProcess;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Chooses how a test cluster's members run: in containers, as processes, or in this JVM. */
final class NodeFactory {

    private static final String ADVICE =
            "On Java 25, add the dependency io.quorate:quorate-embedded, and name no directory."
                    + " Or unpack a distribution of Quorate, or build one in deploy/target/quorate"
                    + " with `mvn -DskipTests package`. Then name its directory with"
                    + " -Dquorate.home=DIRECTORY or in the environment variable QUORATE_HOME."
                    + " Or name an image with -Dquorate.image=IMAGE or in QUORATE_IMAGE.";

    private NodeFactory() {}

    /** Creates the members of a new cluster, and issues their certificates. Nothing runs yet. */
    static List<Node> cluster(int size, Optional<Certificates> tls) {
        List<String> ids = IntStream.rangeClosed(1, size).mapToObj(i -> "n" + i).toList();
        Optional<String> image = setting("quorate.image", "QUORATE_IMAGE");
        if (image.isPresent()) return containers(ids, image.get(), tls);
        Optional<String> home = setting("quorate.home", "QUORATE_HOME");
        if (home.isPresent()) return processes(ids, home.get(), tls);
        EmbeddedRuntime jvm = embedded();
        tls.ifPresent(its -> its.issue(jvm, ids));
        // Make password hashing cheap, but only for embedded nodes: an image or a distribution may
        // be too old to know this flag.
        return LocalNode.cluster(ids, jvm::node, List.of("--password-rounds=1000"), tls);
    }

    private static List<Node> containers(
            List<String> ids, String image, Optional<Certificates> tls) {
        try {
            return ContainerNode.cluster(ids, image, tls);
        } catch (NoClassDefFoundError missing) {
            throw new IllegalStateException(
                    "To run an image, add the test dependency org.testcontainers:testcontainers.",
                    missing);
        }
    }

    private static List<Node> processes(
            List<String> ids, String named, Optional<Certificates> tls) {
        Path home = Path.of(named).toAbsolutePath();
        Path kvd = home.resolve("bin/kvd");
        if (!Files.isExecutable(kvd)) {
            throw new IllegalStateException("There is no bin/kvd in " + home + ". " + ADVICE);
        }
        tls.ifPresent(its -> its.issue(home, ids));
        return LocalNode.cluster(ids, NodeProcess::new, List.of(kvd.toString()), tls);
    }

    private static EmbeddedRuntime embedded() {
        try {
            return EmbeddedRuntime.find()
                    .orElseThrow(() -> new IllegalStateException("No kvd to run. " + ADVICE));
        } catch (UnsupportedClassVersionError tooOld) {
            throw new IllegalStateException("This Java is too old for a node. " + ADVICE, tooOld);
        }
    }

    private static Optional<String> setting(String property, String variable) {
        return Optional.ofNullable(System.getProperty(property))
                .or(() -> Optional.ofNullable(System.getenv(variable)))
                .filter(value -> !value.isEmpty());
    }
}
