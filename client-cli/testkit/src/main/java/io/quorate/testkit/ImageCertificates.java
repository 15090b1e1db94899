package io.quorate.testkit;

import org.testcontainers.containers.ContainerLaunchException;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.startupcheck.OneShotStartupCheckStrategy;
import org.testcontainers.images.builder.Transferable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Gets certificates from the {@code kvctl} of an image, and puts them into containers. */
final class ImageCertificates {

    /** The directory of a member's TLS files inside its container. */
    static final String INSIDE = "/etc/quorate/tls";

    private static final String WRITTEN = "/tmp/certificates";
    private static final Duration DEADLINE = Duration.ofMinutes(2);

    /** The file mode: world-readable, as root owns the files and the image's user reads them. */
    private static final int READABLE = 0100444;

    private ImageCertificates() {}

    static void issue(String image, List<String> ids, Certificates into) {
        try (var kvctl = new GenericContainer<>(image)) {
            kvctl.withNetworkMode("none")
                    .withCreateContainerCmdModifier(create -> create.withEntrypoint("kvctl"))
                    .withCommand(Certificates.command(WRITTEN, ids).toArray(String[]::new))
                    .withStartupCheckStrategy(
                            new OneShotStartupCheckStrategy().withTimeout(DEADLINE))
                    .start();
            List<String> names = new ArrayList<>(ids);
            names.add(Certificates.USER);
            for (String name : names) {
                Path directory = Files.createDirectory(into.of(name));
                for (String file : Certificates.FILES) {
                    Path copy = directory.resolve(file);
                    kvctl.copyFileFromContainer(WRITTEN + "/" + name + "/" + file, copy.toString());
                    Files.setPosixFilePermissions(
                            copy, PosixFilePermissions.fromString("rw-------"));
                }
            }
        } catch (ContainerLaunchException failed) {
            throw Certificates.failure(failed.getMessage());
        } catch (IOException cannotWrite) {
            throw new UncheckedIOException(cannotWrite);
        }
    }

    /** Copies a member's TLS files into a container. Call it before the container is created. */
    static void copy(Path directory, GenericContainer<?> container) {
        try {
            for (String file : Certificates.FILES) {
                byte[] content = Files.readAllBytes(directory.resolve(file));
                container.withCopyToContainer(
                        Transferable.of(content, READABLE), INSIDE + "/" + file);
            }
        } catch (IOException cannotRead) {
            throw new UncheckedIOException(cannotRead);
        }
    }
}
