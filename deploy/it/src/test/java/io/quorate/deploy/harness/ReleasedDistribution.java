package io.quorate.deploy.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The distribution of a released version: its own programs and messages, compiled from the
 * repository's history, with the libraries and the runtime of the distribution under test. It is
 * kept under {@code target/released}, so it is built once, by the first process that asks.
 */
public final class ReleasedDistribution {

    /** The first release: data directory format 1, cluster version 1. */
    public static final String FIRST = "f35f8ab";

    /** The release that brought groups and quorum keyspaces: format 2, cluster version 3. */
    public static final String SECOND = "84d3e00";

    private static final Path RELEASED = Distribution.home().resolveSibling("released");

    /** Where the build puts the compiler of messages and its extension for gRPC. */
    private static final Path PROTOC = Distribution.home().resolveSibling("protoc");

    private ReleasedDistribution() {}

    /** Where the distribution of a commit is, unpacked. */
    public static Path home(String commit) {
        Path home = RELEASED.resolve(commit);
        try (var file =
                        FileChannel.open(
                                Files.createDirectories(RELEASED).resolve("lock"), CREATE, WRITE);
                var _ = file.lock()) {
            if (!Files.isDirectory(home)) build(commit, home);
            return home;
        } catch (IOException cannotBuild) {
            throw new UncheckedIOException(cannotBuild);
        }
    }

    private static void build(String commit, Path home) throws IOException {
        Path sources = sources(commit);
        Path partial = sources.resolve("distribution");
        FileTree.copy(Distribution.home(), partial);
        generate(sources.resolve("proto/src/main"));
        compile(sources, "proto", partial, jar(partial, "quorate-proto"));
        if (Files.isDirectory(sources.resolve("client-cli/client"))) {
            compile(sources, "client-cli/client", partial, jar(partial, "quorate-client"));
        }
        compile(sources, "client-cli", partial, "kvctl");
        compile(sources, "server", partial, "kvd");
        Distribution.deleteTree(partial.resolve("bin"));
        FileTree.copy(sources.resolve("deploy/bin"), partial.resolve("bin"));
        Files.move(partial, home, StandardCopyOption.ATOMIC_MOVE);
        Distribution.deleteTree(sources);
    }

    private static Path sources(String commit) {
        String git = RequiredTools.find("git", "git").toString();
        String project = Distribution.project().toString();
        String isShallow =
                SystemCommands.run(git, "-C", project, "rev-parse", "--is-shallow-repository");
        RequiredTools.require(
                isShallow.equals("false"), "the history of the repository (git fetch --unshallow)");
        Path sources = Distribution.freshDirectory("release-" + commit);
        String archive = sources.resolve("sources.tar").toString();
        SystemCommands.run(git, "-C", project, "archive", "--output", archive, commit);
        SystemCommands.run("tar", "-C", sources.toString(), "-xf", archive);
        return sources;
    }

    /** The name of a module's jar. */
    private static String jar(Path distribution, String module) throws IOException {
        try (var jars = Files.newDirectoryStream(distribution.resolve("lib"), module + "*")) {
            return jars.iterator().next().getFileName().toString().replace(".jar", "");
        }
    }

    /** Writes the classes of the messages and services as sources. */
    private static void generate(Path main) throws IOException {
        Path java = Files.createDirectories(main.resolve("java"));
        List<String> protoc = new ArrayList<>();
        protoc.add(tool("protoc"));
        protoc.add("--plugin=protoc-gen-grpc-java=" + tool("protoc-gen-grpc-java"));
        protoc.add("--proto_path=" + main.resolve("protobuf"));
        protoc.add("--java_out=" + java);
        protoc.add("--grpc-java_out=@generated=omit:" + java);
        try (Stream<Path> files = Files.walk(main.resolve("protobuf"))) {
            files.map(Path::toString).filter(file -> file.endsWith(".proto")).forEach(protoc::add);
        }
        SystemCommands.run(protoc);
    }

    private static String tool(String name) {
        String processor = System.getProperty("os.arch").equals("aarch64") ? "aarch_64" : "x86_64";
        Path tool = PROTOC.resolve(name + "-linux-" + processor + ".exe");
        assertTrue(tool.toFile().setExecutable(true), tool + " cannot be run");
        return tool.toString();
    }

    /** The old kvctl needs netty, which today only kvd names. So it gets the libraries of both. */
    private static String libraries(Path lib) throws IOException {
        List<String> both = new ArrayList<>();
        for (String program : List.of("kvd.jar", "kvctl.jar")) {
            try (var jar = new JarFile(lib.resolve(program).toFile())) {
                both.add(
                        jar.getManifest().getMainAttributes().getValue(Attributes.Name.CLASS_PATH));
            }
        }
        return String.join(" ", both);
    }

    /** Makes a jar anew, of a module's sources; its manifest names the libraries. */
    private static void compile(Path sources, String module, Path distribution, String name)
            throws IOException {
        Path main = sources.resolve(module).resolve("src/main");
        Path classes = sources.resolve(module).resolve("classes");
        Path resources = main.resolve("resources");
        if (Files.isDirectory(resources)) FileTree.copy(resources, classes);
        Path lib = distribution.resolve("lib");
        Path jar = lib.resolve(name + ".jar");
        Path manifest = sources.resolve(module).resolve("MANIFEST.MF");
        try (var file = new JarFile(jar.toFile());
                var to = Files.newOutputStream(manifest)) {
            Manifest its = file.getManifest();
            if (name.equals("kvctl"))
                its.getMainAttributes().put(Attributes.Name.CLASS_PATH, libraries(lib));
            its.write(to);
        }
        List<String> javac = new ArrayList<>(List.of("-proc:none", "-nowarn", "-parameters"));
        javac.addAll(List.of("-cp", classPath(lib), "-d", classes.toString()));
        try (Stream<Path> files = Files.walk(main.resolve("java"))) {
            files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(javac::add);
        }
        runJdkTool("javac", javac.toArray(String[]::new));
        Files.delete(jar);
        runJdkTool(
                "jar", "cfm0", jar.toString(), manifest.toString(), "-C", classes.toString(), ".");
        Files.deleteIfExists(lib.resolve(name + ".jsa"));
    }

    private static String classPath(Path lib) throws IOException {
        try (Stream<Path> files = Files.list(lib)) {
            return files.map(Path::toString)
                    .filter(file -> file.endsWith(".jar"))
                    .sorted()
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }

    /** Runs it in this JVM, so that the compiler warms up once for all modules and releases. */
    private static void runJdkTool(String name, String... arguments) {
        var output = new StringWriter();
        var to = new PrintWriter(output);
        int code = ToolProvider.findFirst(name).orElseThrow().run(to, to, arguments);
        assertEquals(0, code, () -> name + " failed:\n" + output);
    }
}
