package io.quorate.deploy.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;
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
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The distribution of a released version: its own programs and messages, compiled from the
 * repository's history, and its own RocksDB. The other libraries and the runtime are those of the
 * distribution under test. The first process that asks compiles it. The result stays in the user's
 * cache, {@code ~/.cache/quorate/released}, and serves all builds with the same libraries.
 */
public final class ReleasedDistribution {

    /** The first release: data directory format 1, cluster version 1. */
    public static final String FIRST = "f35f8ab";

    /** The release that brought groups and quorum keyspaces: format 2, cluster version 3. */
    public static final String SECOND = "84d3e00";

    /** The release that brought users, sites and etcd's API: format 2, cluster version 8. */
    public static final String THIRD = "e4791e5";

    /** The release that brought placed groups and partitions: format 3, cluster version 9. */
    public static final String FOURTH = "a66278c";

    /**
     * The modules in the order of their dependencies, each with the beginning of its jar's name.
     */
    private static final List<Map.Entry<String, String>> MODULES =
            List.of(
                    Map.entry("proto", "quorate-proto-"),
                    Map.entry("proto/etcd", "quorate-etcd-proto-"),
                    Map.entry("client-cli/client", "quorate-client-"),
                    Map.entry("client-cli/checkers", "quorate-checkers-"),
                    Map.entry("client-cli", "kvctl."),
                    Map.entry("server", "kvd."));

    private static final Path CACHE =
            Optional.ofNullable(System.getenv("XDG_CACHE_HOME"))
                    .map(Path::of)
                    .orElse(Path.of(System.getProperty("user.home"), ".cache"))
                    .resolve("quorate/released");

    private static final Path RELEASED = Distribution.home().resolveSibling("released");

    /** Where the build puts the compiler of messages and its extension for gRPC. */
    private static final Path PROTOC = Distribution.home().resolveSibling("protoc");

    /** Where the build puts the version of RocksDB that all releases have. */
    private static final Path ROCKSDB =
            Distribution.home().resolveSibling("released-libraries/rocksdbjni.jar");

    private ReleasedDistribution() {}

    /** Where the distribution of a commit is, unpacked. */
    public static Path home(String commit) {
        Path home = RELEASED.resolve(commit);
        Path lock = CACHE.resolve(commit + ".lock");
        try {
            Files.createDirectories(CACHE);
            try (var file = FileChannel.open(lock, CREATE, WRITE);
                    var _ = file.lock()) {
                if (!Files.isDirectory(home)) assemble(commit, home);
                return home;
            }
        } catch (IOException cannotBuild) {
            throw new UncheckedIOException(cannotBuild);
        }
    }

    private static void assemble(String commit, Path home) throws IOException {
        Path partial = Files.createDirectories(RELEASED).resolve(commit + ".partial");
        Distribution.deleteTree(partial);
        FileTree.copy(Distribution.home(), partial);
        installRocksDb(partial);
        Path own = CACHE.resolve(commit + "-" + fingerprint(partial.resolve("lib")));
        if (!Files.isDirectory(own)) build(commit, partial, own);
        Distribution.deleteTree(partial.resolve("bin"));
        FileTree.copy(own.resolve("bin"), partial.resolve("bin"));
        try (Stream<Path> jars = Files.list(own.resolve("lib"))) {
            for (Path jar : jars.toList()) install(jar, partial);
        }
        Files.delete(partial.resolve("lib/kvd.jsa"));
        Files.delete(partial.resolve("lib/kvctl.jsa"));
        Files.move(partial, home, StandardCopyOption.ATOMIC_MOVE);
    }

    /** The released RocksDB takes the file names of today's, which the jars' manifests list. */
    private static void installRocksDb(Path distribution) throws IOException {
        Files.copy(ROCKSDB, jar(distribution, "rocksdbjni-"), StandardCopyOption.REPLACE_EXISTING);
        try (var released = new JarFile(ROCKSDB.toFile());
                var libraries =
                        Files.newDirectoryStream(
                                distribution.resolve("lib/native"), "librocksdbjni*")) {
            Path library = libraries.iterator().next();
            var content =
                    released.getInputStream(released.getEntry(library.getFileName().toString()));
            Files.copy(content, library, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** The names of the libraries have their versions, and the jars' manifests list them. */
    private static String fingerprint(Path lib) throws IOException {
        String jars = classPath(lib).replace(lib.toString(), "") + Runtime.version().feature();
        return UUID.nameUUIDFromBytes(jars.getBytes(UTF_8)).toString();
    }

    private static void install(Path jar, Path distribution) throws IOException {
        Path to = distribution.resolve("lib").resolve(jar.getFileName());
        Files.copy(jar, to, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Writes the launchers and jars of a release to a new directory. */
    private static void build(String commit, Path distribution, Path own) throws IOException {
        Path sources = sources(commit);
        Path partial = own.resolveSibling(own.getFileName() + ".partial");
        Distribution.deleteTree(partial);
        Path lib = Files.createDirectories(partial.resolve("lib"));
        FileTree.copy(sources.resolve("deploy/bin"), partial.resolve("bin"));
        for (Map.Entry<String, String> module : MODULES) {
            Path main = sources.resolve(module.getKey()).resolve("src/main");
            if (!Files.isDirectory(main)) continue;
            if (Files.isDirectory(main.resolve("protobuf"))) generate(main, sources);
            Path jar = jar(distribution, module.getValue());
            compile(main, jar);
            Files.copy(jar, lib.resolve(jar.getFileName()));
        }
        Files.move(partial, own, StandardCopyOption.ATOMIC_MOVE);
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

    private static Path jar(Path distribution, String prefix) throws IOException {
        try (var jars = Files.newDirectoryStream(distribution.resolve("lib"), prefix + "*jar")) {
            return jars.iterator().next();
        }
    }

    /** Writes the classes of the messages and services as sources. */
    private static void generate(Path main, Path sources) throws IOException {
        Path java = Files.createDirectories(main.resolve("java"));
        List<String> protoc = new ArrayList<>();
        protoc.add(tool("protoc"));
        protoc.add("--plugin=protoc-gen-grpc-java=" + tool("protoc-gen-grpc-java"));
        protoc.add("--proto_path=" + main.resolve("protobuf"));
        protoc.add("--proto_path=" + importedFiles(sources));
        protoc.add("--java_out=" + java);
        protoc.add("--grpc-java_out=@generated=omit:" + java);
        try (Stream<Path> files = Files.walk(main.resolve("protobuf"))) {
            files.map(Path::toString).filter(file -> file.endsWith(".proto")).forEach(protoc::add);
        }
        SystemCommands.run(protoc);
    }

    /** The one file of protobuf's own that the protocol imports. */
    private static Path importedFiles(Path sources) throws IOException {
        String name = "google/protobuf/descriptor.proto";
        Path file = sources.resolve("imported").resolve(name);
        Files.createDirectories(file.getParent());
        try (var jar = new JarFile(jar(Distribution.home(), "protobuf-java-[0-9]").toFile())) {
            Files.write(file, jar.getInputStream(jar.getEntry(name)).readAllBytes());
        }
        return sources.resolve("imported");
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

    /** Replaces a jar with one of a module's sources; its manifest names the libraries. */
    private static void compile(Path main, Path jar) throws IOException {
        Path classes = main.resolveSibling("classes");
        Path resources = main.resolve("resources");
        if (Files.isDirectory(resources)) FileTree.copy(resources, classes);
        Path lib = jar.getParent();
        Path manifest = main.resolveSibling("MANIFEST.MF");
        try (var file = new JarFile(jar.toFile());
                var to = Files.newOutputStream(manifest)) {
            Manifest its = file.getManifest();
            if (jar.endsWith("kvctl.jar"))
                its.getMainAttributes().put(Attributes.Name.CLASS_PATH, libraries(lib));
            its.write(to);
        }
        List<String> javac = new ArrayList<>(List.of("-proc:none", "-nowarn", "-parameters"));
        String libraries = classPath(lib) + File.pathSeparator + classPath(lib.resolve("s3"));
        javac.addAll(List.of("-cp", libraries, "-d", classes.toString()));
        try (Stream<Path> files = Files.walk(main.resolve("java"))) {
            files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(javac::add);
        }
        runJdkTool("javac", javac.toArray(String[]::new));
        Files.delete(jar);
        runJdkTool(
                "jar", "cfm0", jar.toString(), manifest.toString(), "-C", classes.toString(), ".");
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
