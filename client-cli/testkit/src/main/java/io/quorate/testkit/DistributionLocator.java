package io.quorate.testkit;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Finds what the members run: the image or the distribution that the user has named. */
final class DistributionLocator {

    private static final String ADVICE =
            "Unpack a distribution of Quorate, or build one in deploy/target/quorate with"
                    + " `mvn -DskipTests package`. Then name its directory with"
                    + " -Dquorate.home=DIRECTORY or in the environment variable QUORATE_HOME."
                    + " Or name an image with -Dquorate.image=IMAGE or in QUORATE_IMAGE.";

    private DistributionLocator() {}

    /** The members of a new cluster, whose certificates it issues. Nothing runs yet. */
    static List<Node> cluster(int size, Optional<Certificates> tls) {
        return setting("quorate.image", "QUORATE_IMAGE")
                .map(image -> containers(size, image, tls))
                .orElseGet(() -> processes(size, tls));
    }

    private static List<Node> containers(int size, String image, Optional<Certificates> tls) {
        try {
            return ContainerNode.cluster(size, image, tls);
        } catch (NoClassDefFoundError missing) {
            throw new IllegalStateException(
                    "To run an image, add the test dependency org.testcontainers:testcontainers.",
                    missing);
        }
    }

    private static List<Node> processes(int size, Optional<Certificates> tls) {
        Path home =
                setting("quorate.home", "QUORATE_HOME")
                        .map(named -> Path.of(named).toAbsolutePath())
                        .orElseThrow(() -> new IllegalStateException("No kvd to run. " + ADVICE));
        if (!Files.isExecutable(home.resolve("bin/kvd"))) {
            throw new IllegalStateException("There is no bin/kvd in " + home + ". " + ADVICE);
        }
        return ProcessNode.cluster(size, home, tls);
    }

    private static Optional<String> setting(String property, String variable) {
        return Optional.ofNullable(System.getProperty(property))
                .or(() -> Optional.ofNullable(System.getenv(variable)))
                .filter(value -> !value.isEmpty());
    }
}
