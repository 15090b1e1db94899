import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.spi.ToolProvider;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Assembles the distribution: {@code target/quorate} and its {@code .tar.gz}. The build in {@code
 * deploy/} runs it after it has copied the modules' jars, and all jars that these need, to {@code
 * target/jars}.
 */
final class Assemble {

    /** The JDK's modules that the two programs use, each with the library that needs it. */
    private static final List<String> MODULES =
            List.of(
                    "java.base",
                    "java.logging", // gRPC
                    "java.management", // Netty, Micrometer: the JVM's own figures
                    "java.naming", // gRPC's DNS resolver, Logback
                    "java.xml", // Logback's configuration, the S3 client
                    "jdk.httpserver", // the metrics of kvctl backup
                    "jdk.jfr", // profiling a server in place
                    "jdk.management", // Micrometer: CPU time, file descriptors
                    "jdk.unsupported"); // Netty, protobuf: sun.misc.Unsafe

    /** The JDK's security providers that are in none of these modules. */
    private static final List<String> ABSENT_PROVIDERS =
            List.of("SunJGSS", "XMLDSig", "SunPCSC", "JdkSASL", "SunPKCS11");

    /** The jars that carry native libraries, by the beginning of their names. */
    private static final List<String> WITH_NATIVE =
            List.of("rocksdbjni-", "netty-transport-native-epoll-", "grpc-netty-shaded-");

    /** Bouncy Castle, which the launcher adds to the class path for {@code kvctl cert}. */
    private static final String FOR_CERTIFICATES = "bc{pkix,prov,util}-*.jar";

    /**
     * The S3 client, by its folders in Maven's repository. It goes to {@code lib/s3}, which the
     * launcher adds to the class path for {@code kvctl backup}.
     */
    private static final List<String> FOR_S3 =
            List.of("/software/amazon/", "/org/reactivestreams/");

    private final Platform platform = Platform.ofHost();
    private final Path module = Path.of("").toAbsolutePath();
    private final Path jars = module.resolve("target/jars");
    private final Path home = module.resolve("target/quorate");
    private final String version;

    private Assemble(String version) {
        this.version = version;
    }

    /** The arguments are the version, Maven's local repository, and the class path in it. */
    public static void main(String[] args) throws IOException, InterruptedException {
        var assemble = new Assemble(args[0]);
        assemble.runtime();
        assemble.libraries();
        assemble.s3Client(args[2]);
        assemble.notices(Path.of(args[1]), args[2]);
        assemble.commit();
        assemble.files();
        assemble.completions();
        assemble.manPages();
        assemble.classArchives();
        assemble.tarball();
    }

    /** Links the Java runtime, unless it was linked from the same JDK and settings before. */
    private void runtime() throws IOException {
        String wanted = Runtime.version() + " " + MODULES + " " + ABSENT_PROVIDERS + "\n";
        Path stamp = module.resolve("target/runtime.stamp");
        if (Files.exists(stamp) && Files.readString(stamp).equals(wanted)) return;
        deleteTree(home.resolve("runtime"));
        Files.deleteIfExists(stamp);
        int result =
                ToolProvider.findFirst("jlink")
                        .orElseThrow()
                        .run(
                                System.out,
                                System.err,
                                "--add-modules",
                                String.join(",", MODULES),
                                "--output",
                                home.resolve("runtime").toString(),
                                "--strip-java-debug-attributes",
                                "--no-header-files",
                                "--no-man-pages");
        if (result != 0) throw new IOException("jlink ended with " + result);
        unlistAbsentProviders(home.resolve("runtime/conf/security/java.security"));
        Files.writeString(stamp, wanted);
    }

    /**
     * Removes the security providers whose modules the runtime lacks from its configuration. The
     * JDK would look for them on the class path, and load Bouncy Castle's providers on the way.
     * That takes a quarter of the start of kvctl's shell with TLS.
     */
    private static void unlistAbsentProviders(Path configuration) throws IOException {
        List<String> lines = new ArrayList<>();
        int providers = 0;
        for (String line : Files.readAllLines(configuration)) {
            String name = line.substring(line.indexOf('=') + 1);
            if (!line.matches("security[.]provider[.][0-9]+=.*")) lines.add(line);
            else if (!ABSENT_PROVIDERS.contains(name))
                lines.add("security.provider." + ++providers + "=" + name);
        }
        Files.write(configuration, lines);
    }

    /** Copies the jars that the manifests of the two programs name, and those for certificates. */
    private void libraries() throws IOException {
        Path lib = home.resolve("lib");
        deleteTree(lib);
        Files.createDirectories(lib);
        var needed = new TreeSet<String>();
        needed.addAll(program("quorate-server", "kvd"));
        needed.addAll(program("quorate-client-cli", "kvctl"));
        try (var more = Files.newDirectoryStream(jars, FOR_CERTIFICATES)) {
            for (Path jar : more) needed.add(jar.getFileName().toString());
        }
        for (String name : needed) {
            if (Files.notExists(jars.resolve(name))) {
                throw new IOException(
                        name + " is on one class path in another version: pin it in the root pom");
            }
            if (WITH_NATIVE.stream().anyMatch(name::startsWith)) splitOffNative(name);
            else copy(jars.resolve(name), lib.resolve(name));
        }
        loggingOfOtherPrograms(lib.resolve("quorate-logging.jar"));
    }

    private void s3Client(String classPath) throws IOException {
        Path directory = Files.createDirectory(home.resolve("lib/s3"));
        for (String entry : classPath.split(":")) {
            Path jar = Path.of(entry);
            if (FOR_S3.stream().anyMatch(entry::contains))
                copy(jar, directory.resolve(jar.getFileName()));
        }
    }

    /**
     * A program with {@code lib/*} as its class path gets Logback, which without settings prints
     * every frame of gRPC to standard output. The two programs do not load this jar.
     */
    private static void loggingOfOtherPrograms(Path jar) throws IOException {
        String settings =
                """
                <configuration>
                  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
                    <target>System.err</target>
                    <encoder><pattern>%d %-5level %thread %logger{0} %msg%n</pattern></encoder>
                  </appender>
                  <logger name="io.quorate" level="INFO"/>
                  <root level="WARN"><appender-ref ref="stderr"/></root>
                </configuration>
                """;
        try (var to = new ZipOutputStream(Files.newOutputStream(jar))) {
            var entry = new ZipEntry("logback.xml");
            entry.setTimeLocal(LocalDateTime.of(2026, 1, 1, 0, 0));
            to.putNextEntry(entry);
            to.write(settings.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Puts a program's own jar in place and returns the names of the jars on its class path. */
    private List<String> program(String artifact, String name) throws IOException {
        Path jar = jars.resolve(artifact + "-" + version + ".jar");
        copy(jar, home.resolve("lib").resolve(name + ".jar"));
        try (var file = new JarFile(jar.toFile())) {
            return List.of(
                    file.getManifest().getMainAttributes().getValue("Class-Path").split(" "));
        }
    }

    /**
     * Copies a jar without its native libraries, and puts the one for this platform into {@code
     * lib/native}. The JVM loads it from there. From a jar, each start would unpack it into {@code
     * /tmp}. RocksDB's jar has a library for each platform: 92 MB.
     */
    private void splitOffNative(String name) throws IOException {
        Path directory = Files.createDirectories(home.resolve("lib/native"));
        try (var from = new ZipFile(jars.resolve(name).toFile());
                var to = new ZipOutputStream(Files.newOutputStream(home.resolve("lib/" + name)))) {
            for (ZipEntry entry : from.stream().toList()) {
                try (InputStream content = from.getInputStream(entry)) {
                    String file = entry.getName().substring(entry.getName().lastIndexOf('/') + 1);
                    if (platform.nativeLibraries().contains(file)) {
                        Files.copy(content, directory.resolve(file));
                    } else if (!isNative(file)) {
                        var copy = new ZipEntry(entry.getName());
                        copy.setTime(entry.getTime());
                        to.putNextEntry(copy);
                        content.transferTo(to);
                        to.closeEntry();
                    }
                }
            }
        }
    }

    private static boolean isNative(String file) {
        return file.endsWith(".so") || file.endsWith(".dll") || file.endsWith(".jnilib");
    }

    /** Describes each jar in {@code lib} that is not Quorate's own. */
    private void notices(Path repository, String classPath) throws IOException {
        var libraries = new ArrayList<Library>();
        for (String entry : new TreeSet<>(List.of(classPath.split(":")))) {
            Path jar = Path.of(entry);
            String folder = FOR_S3.stream().anyMatch(entry::contains) ? "lib/s3" : "lib";
            Path shipped = home.resolve(folder).resolve(jar.getFileName());
            if (Files.exists(shipped) && !jar.getFileName().toString().startsWith("quorate-")) {
                libraries.add(Library.read(repository, jar, shipped));
            }
        }
        Files.writeString(home.resolve("THIRD-PARTY-NOTICES.txt"), Notices.of(libraries));
        Files.writeString(home.resolve("sbom.cdx.json"), Sbom.of(version, libraries));
    }

    /**
     * Writes the commit, which the launchers read: {@code QUORATE_COMMIT}, or else what git says.
     * Without both there is no such file.
     */
    private void commit() throws IOException, InterruptedException {
        String commit = System.getenv().getOrDefault("QUORATE_COMMIT", "");
        if (commit.isEmpty() && Files.exists(module.resolveSibling(".git"))) {
            var describe =
                    List.of("git", "describe", "--always", "--dirty", "--abbrev=12", "--exclude=*");
            try {
                commit = run(describe, "LC_ALL", "C").strip().lines().toList().getLast();
            } catch (IOException noGit) {
                System.out.println(
                        "The distribution will not name its commit: " + noGit.getMessage());
            }
        }
        if (!commit.isEmpty()) Files.writeString(home.resolve("lib/commit"), commit + "\n");
    }

    private void files() throws IOException {
        Path bin = home.resolve("bin");
        Files.createDirectories(bin);
        copy(module.resolve("bin/kvd"), bin.resolve("kvd"));
        copy(module.resolve("bin/kvctl"), bin.resolve("kvctl"));
        copy(module.resolve("playground.sh"), bin.resolve("playground.sh"));
        Path systemd = home.resolve("share/systemd");
        Files.createDirectories(systemd);
        for (String unit : List.of("kvd.service", "quorate-backup.service"))
            copy(module.resolve("systemd").resolve(unit), systemd.resolve(unit));
        manual();
    }

    /**
     * The pages, and the protocol files. The tree's README is about the sources, so it has its own.
     */
    private void manual() throws IOException {
        Path tree = module.getParent();
        for (String folder : List.of("docs", "proto/src/main/protobuf/quorate/v1")) {
            deleteTree(home.resolve(folder));
            Files.createDirectories(home.resolve(folder).getParent());
            try (var files = Files.walk(tree.resolve(folder))) {
                for (Path file : files.toList()) copy(file, home.resolve(tree.relativize(file)));
            }
        }
        protoFile("proto-google-common-protos-", "google/rpc/status.proto");
        protoFile("grpc-services-", "grpc/health/v1/health.proto");
        for (String text :
                List.of("CHANGELOG", "ARCHITECTURE", "CONTRIBUTING", "RELEASING", "SECURITY")) {
            copy(tree.resolve(text + ".md"), home.resolve(text + ".md"));
        }
        Files.createDirectories(home.resolve("deploy/bench"));
        copy(module.resolve("bench/README.md"), home.resolve("deploy/bench/README.md"));
        copy(module.resolve("archive/README.md"), home.resolve("README.md"));
        copy(tree.resolve("LICENSE"), home.resolve("LICENSE"));
    }

    /** Takes a protocol file that clients need out of the library whose name begins so. */
    private void protoFile(String library, String name) throws IOException {
        Path file = home.resolve("proto/src/main/protobuf").resolve(name);
        Files.createDirectories(file.getParent());
        try (var jars = Files.newDirectoryStream(home.resolve("lib"), library + "*.jar");
                var jar = new ZipFile(jars.iterator().next().toFile())) {
            Files.write(file, jar.getInputStream(jar.getEntry(name)).readAllBytes());
        }
    }

    /** The scripts with which shells complete kvctl's words, where shells look for them. */
    private void completions() throws IOException {
        completion("bash", "share/bash-completion/completions/kvctl");
        completion("zsh", "share/zsh/site-functions/_kvctl");
    }

    private void manPages() throws IOException {
        Path pages = home.resolve("share/man/man1");
        deleteTree(pages);
        ManPages.write(pages, version);
    }

    private void completion(String shell, String file) throws IOException {
        Path path = home.resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, InProcessKvctl.run(List.of("completion", shell)));
    }

    /**
     * Saves the parsed classes that each program loads at its start beside its jar, which halves
     * the time of a start. This comes last, because an archive fits only the jars with the size and
     * the time of change that it saw. It still fits after the folder has moved.
     */
    private void classArchives() throws IOException, InterruptedException {
        Path training = module.resolve("target/training");
        new Training(home, training).run();
        Tasks.runAll(List.of("kvd", "kvctl"), program -> classArchive(program, training));
    }

    private void classArchive(String program, Path training)
            throws IOException, InterruptedException {
        Path archive = home.resolve("lib/" + program + ".jsa");
        // A JVM loads all linked classes at once. kvd needs them all, and kvctl only some.
        String linking = program.equals("kvd") ? " -XX:+AOTClassLinking" : "";
        // Without an argument the launcher of kvctl would add jars that only its shell needs.
        run(
                List.of(home.resolve("bin").resolve(program).toString(), "--version"),
                program.toUpperCase(Locale.ROOT) + "_JAVA_OPTS",
                "-Xshare:dump"
                        + linking
                        + " -XX:SharedClassListFile="
                        + training.resolve(program + ".classlist"));
        if (Files.notExists(archive)) throw new IOException(archive + " was not written");
        // kvd writes files for its owner alone, but the service runs as another user.
        Files.setPosixFilePermissions(archive, PosixFilePermissions.fromString("rw-r--r--"));
    }

    private void tarball() throws IOException, InterruptedException {
        Path target = module.resolve("target");
        try (var earlier = Files.newDirectoryStream(target, "quorate-*.tar.gz")) {
            for (Path archive : earlier) Files.delete(archive);
        }
        run(
                List.of(
                        "tar",
                        "--create",
                        "--use-compress-program=gzip -3", // half the time, and 5 percent larger
                        "--file="
                                + target.resolve(
                                        "quorate-" + version + "-" + platform.label() + ".tar.gz"),
                        "--directory=" + target,
                        "--owner=0",
                        "--group=0",
                        "--numeric-owner",
                        "--sort=name",
                        "--transform=s,^quorate,quorate-" + version + ",",
                        "quorate"),
                "TZ",
                "UTC");
    }

    /** Runs a command with one more variable in its environment, and returns what it prints. */
    static String run(List<String> command, String variable, String value)
            throws IOException, InterruptedException {
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("KVCTL_"));
        builder.environment().put(variable, value);
        Process process = builder.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        int code = process.waitFor();
        if (code != 0) throw new IOException(command + " ended with " + code + ":\n" + output);
        return output;
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.copy(
                from, to, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES);
    }

    static void deleteTree(Path root) throws IOException {
        if (Files.notExists(root)) return;
        try (var paths = Files.walk(root)) {
            for (Path path : paths.sorted((a, b) -> b.compareTo(a)).toList()) Files.delete(path);
        }
    }
}
