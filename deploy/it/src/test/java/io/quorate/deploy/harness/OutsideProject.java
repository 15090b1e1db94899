package io.quorate.deploy.harness;

import io.quorate.boot.config.KvdVersion;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Builds a user's Maven project outside the checkout, on the artifacts of this build. */
public final class OutsideProject {

    /** The artifacts that a release publishes, by their modules. */
    public static final Map<String, String> ARTIFACTS =
            Map.ofEntries(
                    Map.entry(".", "quorate"),
                    Map.entry("proto", "quorate-proto"),
                    Map.entry("proto/etcd", "quorate-etcd-proto"),
                    Map.entry("client-cli", "quorate-client-cli"),
                    Map.entry("client-cli/client", "quorate-client"),
                    Map.entry("client-cli/checkers", "quorate-checkers"),
                    Map.entry("client-cli/testkit", "quorate-testkit"),
                    Map.entry("client-cli/spring-boot-starter", "quorate-spring-boot-starter"),
                    Map.entry("server/core", "quorate-core"),
                    Map.entry("server/replica", "quorate-replica"),
                    Map.entry("server", "quorate-server"),
                    Map.entry("server/embedded", "quorate-embedded"));

    private static final String VERSION = KvdVersion.current();

    private OutsideProject() {}

    /** Copies a project of {@code deploy/it/src/test} into a directory, and returns the copy. */
    public static Path copy(String name, Path directory) {
        Path project = directory.resolve("shop");
        FileTree.copy(Distribution.project().resolve("deploy/it/src/test").resolve(name), project);
        return project;
    }

    /** Runs Maven once, with a repository beside the project, and returns its output. */
    public static String build(Path project, String... arguments) throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "env",
                                "JAVA_HOME=" + System.getProperty("java.home"),
                                System.getProperty("quorate.maven.home") + "/bin/mvn",
                                "--batch-mode",
                                "--no-transfer-progress",
                                "--file=" + project,
                                "-Dmaven.repo.local=" + repository(project.getParent()),
                                "-Dquorate.version=" + VERSION));
        command.addAll(List.of(arguments));
        return SystemCommands.run(command);
    }

    /** A local repository with this build's artifacts, and links to all others of the user's. */
    private static Path repository(Path directory) throws IOException {
        Path users = Path.of(System.getProperty("quorate.maven.repository"));
        Path own = directory.resolve("repository");
        linkAllBut("io", users, own);
        linkAllBut("quorate", users.resolve("io"), own.resolve("io"));
        for (Map.Entry<String, String> each : ARTIFACTS.entrySet()) {
            Path module = Distribution.project().resolve(each.getKey());
            String name = each.getValue() + "-" + VERSION;
            Path folder = own.resolve("io/quorate").resolve(each.getValue()).resolve(VERSION);
            Files.createDirectories(folder);
            Files.copy(module.resolve("pom.xml"), folder.resolve(name + ".pom"));
            Path jar = module.resolve("target").resolve(name + ".jar");
            if (Files.exists(jar)) Files.copy(jar, folder.resolve(jar.getFileName()));
        }
        return own;
    }

    private static void linkAllBut(String name, Path from, Path into) throws IOException {
        Files.createDirectories(into);
        try (Stream<Path> all = Files.list(from)) {
            for (Path each : all.filter(path -> !path.endsWith(name)).toList())
                Files.createSymbolicLink(into.resolve(each.getFileName()), each);
        }
    }
}
